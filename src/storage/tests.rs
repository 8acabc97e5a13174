use proptest::prelude::*;

use super::*;

const JOB: JobId = JobId(1);

/// Returns an empty disk of 100 bytes, with a low-water mark of 20.
fn storage() -> Storage {
    Storage::new(Bytes::new(100), Bytes::new(20))
}

#[test]
fn space_level_follows_low_water_mark_and_capacity() {
    let mut storage = storage();
    assert_eq!(storage.space_level_after(Bytes::ZERO), SpaceLevel::Plenty);
    for (added_bytes, level) in [
        (0, SpaceLevel::Plenty),
        (79, SpaceLevel::Plenty),
        (80, SpaceLevel::Low),
        (100, SpaceLevel::Low),
        (101, SpaceLevel::None),
    ] {
        assert_eq!(
            storage.space_level_after(Bytes::new(added_bytes)),
            level,
            "{added_bytes} pending"
        );
    }
    storage.add(JOB, Bytes::new(80));
    assert_eq!(storage.space_level_after(Bytes::ZERO), SpaceLevel::Low);
    storage.add(JOB, Bytes::new(20));
    assert_eq!(storage.space_level_after(Bytes::ZERO), SpaceLevel::None);
    assert!(storage.fits(Bytes::ZERO) && !storage.fits(Bytes::new(1)));
}

#[test]
fn document_can_grow_shrink_and_be_removed() {
    let mut storage = storage();
    storage.add(JOB, Bytes::new(30));
    storage.add(JOB, Bytes::new(40));
    assert_eq!(storage.stored_size(JOB), Bytes::new(70));
    assert!(storage.fits_in_place(JOB, Bytes::new(100)));
    assert!(!storage.fits_in_place(JOB, Bytes::new(101)));
    assert!(!storage.fits_in_place(JobId(2), Bytes::new(31)));
    storage.replace(JOB, Bytes::new(10));
    assert_eq!((storage.stored_size(JOB), storage.free()), (Bytes::new(10), Bytes::new(90)));
    assert_eq!(storage.remove(JOB), Bytes::new(10));
    assert_eq!(storage.remove(JOB), Bytes::ZERO);
    assert_eq!(storage.free(), Bytes::new(100));
}

#[test]
#[should_panic(expected = "no room for")]
fn adding_beyond_capacity_panics() {
    storage().add(JOB, Bytes::new(101));
}

#[test]
fn failure_loses_all_documents_and_repair_leaves_disk_empty() {
    let mut storage = storage();
    for job in [7, 3, 5] {
        storage.add(JobId(job), Bytes::new(10));
    }
    assert_eq!(storage.fail(), [JobId(3), JobId(5), JobId(7)]);
    assert!(!storage.fits(Bytes::ZERO));
    assert_eq!(
        (storage.space_level_after(Bytes::ZERO), storage.free()),
        (SpaceLevel::None, Bytes::ZERO)
    );
    assert_eq!(storage.fail(), []);
    storage.repair();
    assert_eq!(
        (storage.space_level_after(Bytes::ZERO), storage.free()),
        (SpaceLevel::Plenty, Bytes::new(100))
    );
}

#[test]
fn reserved_space_is_unavailable_to_other_documents() {
    let mut storage = storage();
    let peer = ServerId(3);
    storage.reserve(JOB, peer, Bytes::new(60));
    assert_eq!((storage.free(), storage.used()), (Bytes::new(40), Bytes::ZERO));
    assert_eq!(storage.space_level_after(Bytes::new(20)), SpaceLevel::Low);
    assert!(!storage.fits(Bytes::new(41)));
    assert!(!storage.fits_incoming((JOB, None), Bytes::new(41)));
    assert!(!storage.fits_incoming((JobId(2), Some(peer)), Bytes::new(41)));
    assert!(
        storage.fits_incoming((JOB, Some(peer)), Bytes::new(100)),
        "free space adds to the reservation"
    );
    storage.append_incoming((JOB, Some(peer)), Bytes::new(50));
    assert_eq!((storage.reserved_for(JOB, peer), storage.free()), (Bytes::new(10), Bytes::new(40)));
    storage.append_incoming((JOB, Some(peer)), Bytes::new(20));
    assert_eq!((storage.reserved_for(JOB, peer), storage.free()), (Bytes::new(0), Bytes::new(30)));
    assert_eq!(storage.release_reservation(JOB, peer), Bytes::ZERO);
    storage.audit();
}

#[test]
fn completing_a_document_releases_its_unused_reservation() {
    let mut storage = storage();
    let peer = ServerId(3);
    storage.reserve(JOB, peer, Bytes::new(60));
    storage.append_incoming((JOB, Some(peer)), Bytes::new(50));
    storage.complete_incoming((JOB, Some(peer)));
    assert_eq!((storage.stored_size(JOB), storage.free()), (Bytes::new(50), Bytes::new(50)));
    assert_eq!(storage.reserved_for(JOB, peer), Bytes::ZERO);
    storage.audit();
}

#[test]
fn old_copy_stays_until_new_one_is_complete() {
    let mut storage = storage();
    storage.add(JOB, Bytes::new(30));
    let document = (JOB, Some(ServerId(3)));
    storage.append_incoming(document, Bytes::new(40));
    assert_eq!((storage.stored_size(JOB), storage.used()), (Bytes::new(30), Bytes::new(70)));
    assert_eq!(storage.abort_incoming(document), Bytes::new(40));
    assert_eq!((storage.stored_size(JOB), storage.used()), (Bytes::new(30), Bytes::new(30)));
    storage.append_incoming(document, Bytes::new(45));
    storage.complete_incoming(document);
    assert_eq!((storage.stored_size(JOB), storage.used()), (Bytes::new(45), Bytes::new(45)));
    assert_eq!(storage.received_size(document), Bytes::ZERO);
}

#[test]
fn failure_clears_reservations() {
    let mut storage = storage();
    storage.reserve(JOB, ServerId(3), Bytes::new(60));
    storage.fail();
    storage.repair();
    assert_eq!(storage.free(), Bytes::new(100));
}

#[test]
fn shared_image_is_stored_once() {
    const IMAGE: JobId = JobId(1);
    let [first, second, third] = [1, 2, 3].map(JobId);
    // The sizes of a document that holds only its metadata, an unencoded image, and an encoded
    // image.
    let (header, bitmap, encoded) = (Bytes::new(1), Bytes::new(40), Bytes::new(10));
    let mut storage = storage();
    storage.add(first, bitmap);
    assert!(!storage.share_image(IMAGE, first, false, header) && storage.has_image(IMAGE));
    assert!(!storage.can_reuse_image(IMAGE, first, false), "the holder cannot reuse its own image");
    assert!(storage.can_reuse_image(IMAGE, second, false));
    assert!(!storage.can_reuse_image(IMAGE, second, true), "the image is not encoded yet");
    storage.add(second, encoded);
    assert!(storage.share_image(IMAGE, second, true, header));
    assert_eq!((storage.stored_size(first), storage.stored_size(second)), (encoded, header));
    storage.add(third, header);
    assert!(
        !storage.share_image(IMAGE, third, false, header),
        "the document is only a header already"
    );
    for job in [first, second, third] {
        assert_eq!(storage.size(IMAGE, job), encoded);
        assert!(storage.is_encoded(IMAGE));
        storage.unshare_image(IMAGE, job, header);
        storage.remove(job);
        storage.audit();
    }
    assert!(!storage.has_image(IMAGE) && storage.used() == Bytes::ZERO);
}

proptest! {
    #[test]
    fn space_accounting_matches_a_reference_model(
        steps in prop::collection::vec((0..10u8, 0..6u32, 0..60u64), 1..80),
    ) {
        const FROM: ServerId = ServerId(9);
        let mut storage = storage();
        // The reference model: the bytes stored, being received and reserved for each of six jobs.
        let (mut stored_sizes, mut received_sizes, mut reserved_sizes) = ([0u64; 6], [0u64; 6], [0u64; 6]);
        // Each step has a random number from 0 to 9 that selects the operation.
        for (operation, job, bytes) in steps {
            let (id, size) = (JobId(job), Bytes::new(bytes));
            let document = (id, Some(FROM));
            let stored = &mut stored_sizes[job as usize];
            let received = &mut received_sizes[job as usize];
            let reservation = &mut reserved_sizes[job as usize];
            match operation {
                0 | 1 if storage.fits(size) => {
                    storage.add(id, size);
                    *stored += bytes;
                }
                2 if storage.fits_in_place(id, size) => {
                    storage.replace(id, size);
                    *stored = bytes;
                }
                3 => prop_assert_eq!(storage.remove(id).get(), std::mem::take(stored)),
                // The guard makes disk failures rare.
                4 if bytes < 5 => {
                    for job in 0..6 {
                        storage.abort_incoming((JobId(job), Some(FROM)));
                    }
                    storage.fail();
                    storage.repair();
                    (stored_sizes, received_sizes, reserved_sizes) = ([0; 6], [0; 6], [0; 6]);
                }
                5 if storage.fits(size) => {
                    storage.reserve(id, FROM, size);
                    *reservation += bytes;
                }
                6 if storage.fits_incoming(document, size) => {
                    storage.append_incoming(document, size);
                    *received += bytes;
                    *reservation = reservation.saturating_sub(bytes);
                }
                7 if *received > 0 => {
                    storage.complete_incoming(document);
                    (*stored, *received, *reservation) = (*received, 0, 0);
                }
                8 => {
                    let discarded = storage.abort_incoming(document);
                    prop_assert_eq!(discarded.get(), std::mem::take(received));
                }
                9 => {
                    let released = storage.release_reservation(id, FROM);
                    prop_assert_eq!(released.get(), std::mem::take(reservation));
                }
                _ => {}
            }
            storage.audit();
            let used: u64 = stored_sizes.iter().chain(&received_sizes).sum();
            let committed = used + reserved_sizes.iter().sum::<u64>();
            prop_assert_eq!((storage.used().get(), storage.free().get()), (used, 100 - committed));
        }
    }
}
