use proptest::prelude::*;

use super::*;

const JOB: JobId = JobId(1);

fn storage() -> Storage {
    Storage::new(Octets::new(100), Octets::new(20))
}

#[test]
fn room_runs_low_at_the_low_water_mark_and_out_at_the_end() {
    let mut storage = storage();
    assert_eq!(storage.room_for(Octets::ZERO), Room::Plenty);
    for (pending, room) in [
        (0, Room::Plenty),
        (79, Room::Plenty),
        (80, Room::Low),
        (100, Room::Low),
        (101, Room::None),
    ] {
        assert_eq!(storage.room_for(Octets::new(pending)), room, "{pending} pending");
    }
    storage.add(JOB, Octets::new(80));
    assert_eq!(storage.room_for(Octets::ZERO), Room::Low);
    storage.add(JOB, Octets::new(20));
    assert_eq!(storage.room_for(Octets::ZERO), Room::None);
    assert!(storage.fits(Octets::ZERO) && !storage.fits(Octets::new(1)));
}

#[test]
fn a_document_grows_shrinks_and_goes() {
    let mut storage = storage();
    storage.add(JOB, Octets::new(30));
    storage.add(JOB, Octets::new(40));
    assert_eq!(storage.held(JOB), Octets::new(70));
    assert!(storage.fits_in_place(JOB, Octets::new(100)));
    assert!(!storage.fits_in_place(JOB, Octets::new(101)));
    assert!(!storage.fits_in_place(JobId(2), Octets::new(31)));
    storage.replace(JOB, Octets::new(10));
    assert_eq!((storage.held(JOB), storage.free()), (Octets::new(10), Octets::new(90)));
    assert_eq!(storage.remove(JOB), Octets::new(10));
    assert_eq!(storage.remove(JOB), Octets::ZERO);
    assert_eq!(storage.free(), Octets::new(100));
}

#[test]
#[should_panic(expected = "no room for")]
fn what_does_not_fit_cannot_be_added() {
    storage().add(JOB, Octets::new(101));
}

#[test]
fn a_failure_loses_every_document_and_a_repair_gives_an_empty_storage() {
    let mut storage = storage();
    for job in [7, 3, 5] {
        storage.add(JobId(job), Octets::new(10));
    }
    assert_eq!(storage.fail(), [JobId(3), JobId(5), JobId(7)]);
    assert!(!storage.fits(Octets::ZERO));
    assert_eq!((storage.room_for(Octets::ZERO), storage.free()), (Room::None, Octets::ZERO));
    assert_eq!(storage.fail(), []);
    storage.repair();
    assert_eq!((storage.room_for(Octets::ZERO), storage.free()), (Room::Plenty, Octets::new(100)));
}

#[test]
fn room_that_is_set_aside_is_for_one_document_alone() {
    let mut storage = storage();
    let peer = ServerId(3);
    storage.set_aside(JOB, peer, Octets::new(60));
    assert_eq!((storage.free(), storage.used()), (Octets::new(40), Octets::ZERO));
    assert_eq!(storage.room_for(Octets::new(20)), Room::Low);
    assert!(!storage.fits(Octets::new(41)));
    assert!(!storage.takes((JOB, None), Octets::new(41)));
    assert!(!storage.takes((JobId(2), Some(peer)), Octets::new(41)));
    assert!(storage.takes((JOB, Some(peer)), Octets::new(100)), "beyond it as far as is free");
    storage.comes((JOB, Some(peer)), Octets::new(50));
    assert_eq!((storage.held_ready(JOB, peer), storage.free()), (Octets::new(10), Octets::new(40)));
    storage.comes((JOB, Some(peer)), Octets::new(20));
    assert_eq!((storage.held_ready(JOB, peer), storage.free()), (Octets::new(0), Octets::new(30)));
    assert_eq!(storage.give_back(JOB, peer), Octets::ZERO);
    storage.audit();
}

#[test]
fn what_a_whole_document_does_not_need_is_free() {
    let mut storage = storage();
    let peer = ServerId(3);
    storage.set_aside(JOB, peer, Octets::new(60));
    storage.comes((JOB, Some(peer)), Octets::new(50));
    storage.is_whole((JOB, Some(peer)));
    assert_eq!((storage.held(JOB), storage.free()), (Octets::new(50), Octets::new(50)));
    assert_eq!(storage.held_ready(JOB, peer), Octets::ZERO);
    storage.audit();
}

#[test]
fn a_copy_stays_until_the_next_one_is_whole() {
    let mut storage = storage();
    storage.add(JOB, Octets::new(30));
    let document = (JOB, Some(ServerId(3)));
    storage.comes(document, Octets::new(40));
    assert_eq!((storage.held(JOB), storage.used()), (Octets::new(30), Octets::new(70)));
    assert_eq!(storage.broke_off(document), Octets::new(40));
    assert_eq!((storage.held(JOB), storage.used()), (Octets::new(30), Octets::new(30)));
    storage.comes(document, Octets::new(45));
    storage.is_whole(document);
    assert_eq!((storage.held(JOB), storage.used()), (Octets::new(45), Octets::new(45)));
    assert_eq!(storage.come(document), Octets::ZERO);
}

#[test]
fn a_failure_ends_what_was_set_aside() {
    let mut storage = storage();
    storage.set_aside(JOB, ServerId(3), Octets::new(60));
    storage.fail();
    storage.repair();
    assert_eq!(storage.free(), Octets::new(100));
}

#[test]
fn an_image_is_stored_once() {
    const IMAGE: JobId = JobId(1);
    let [first, second, third] = [1, 2, 3].map(JobId);
    let (header, bitmap, coded) = (Octets::new(1), Octets::new(40), Octets::new(10));
    let mut storage = storage();
    storage.add(first, bitmap);
    assert!(!storage.shares(IMAGE, first, false, header) && storage.has_image(IMAGE));
    assert!(!storage.finds_image(IMAGE, first, false), "it is its own");
    assert!(storage.finds_image(IMAGE, second, false));
    assert!(!storage.finds_image(IMAGE, second, true), "there is no coded one");
    storage.add(second, coded);
    assert!(storage.shares(IMAGE, second, true, header));
    assert_eq!((storage.held(first), storage.held(second)), (coded, header));
    storage.add(third, header);
    assert!(!storage.shares(IMAGE, third, false, header), "it has come without its image");
    for job in [first, second, third] {
        assert_eq!(storage.size(IMAGE, job), coded);
        assert!(storage.is_coded(IMAGE));
        storage.leaves(IMAGE, job, header);
        storage.remove(job);
        storage.audit();
    }
    assert!(!storage.has_image(IMAGE) && storage.used() == Octets::ZERO);
}

proptest! {
    #[test]
    fn octets_stored_are_octets_accounted_for(
        steps in prop::collection::vec((0..10u8, 0..6u32, 0..60u64), 1..80),
    ) {
        const FROM: ServerId = ServerId(9);
        let mut storage = storage();
        let (mut expected, mut coming, mut ready) = ([0u64; 6], [0u64; 6], [0u64; 6]);
        for (kind, job, octets) in steps {
            let (id, size) = (JobId(job), Octets::new(octets));
            let document = (id, Some(FROM));
            let held = &mut expected[job as usize];
            let come = &mut coming[job as usize];
            let aside = &mut ready[job as usize];
            match kind {
                0 | 1 if storage.fits(size) => {
                    storage.add(id, size);
                    *held += octets;
                }
                2 if storage.fits_in_place(id, size) => {
                    storage.replace(id, size);
                    *held = octets;
                }
                3 => prop_assert_eq!(storage.remove(id).get(), std::mem::take(held)),
                4 if octets < 5 => {
                    for job in 0..6 {
                        storage.broke_off((JobId(job), Some(FROM)));
                    }
                    storage.fail();
                    storage.repair();
                    (expected, coming, ready) = ([0; 6], [0; 6], [0; 6]);
                }
                5 if storage.fits(size) => {
                    storage.set_aside(id, FROM, size);
                    *aside += octets;
                }
                6 if storage.takes(document, size) => {
                    storage.comes(document, size);
                    *come += octets;
                    *aside = aside.saturating_sub(octets);
                }
                7 if *come > 0 => {
                    storage.is_whole(document);
                    (*held, *come, *aside) = (*come, 0, 0);
                }
                8 => {
                    let had_come = storage.broke_off(document);
                    prop_assert_eq!(had_come.get(), std::mem::take(come));
                }
                9 => {
                    let was_aside = storage.give_back(id, FROM);
                    prop_assert_eq!(was_aside.get(), std::mem::take(aside));
                }
                _ => {}
            }
            storage.audit();
            let used: u64 = expected.iter().chain(&coming).sum();
            let taken = used + ready.iter().sum::<u64>();
            prop_assert_eq!((storage.used().get(), storage.free().get()), (used, 100 - taken));
        }
    }
}
