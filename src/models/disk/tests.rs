use proptest::prelude::*;

use super::*;

const JOB: JobId = JobId(1);

/// Returns an empty disk of 100 bytes, with a low-water mark of 20.
fn disk() -> Disk {
    Disk::new(Bytes::new(100), Bytes::new(20))
}

#[test]
fn space_level_follows_low_water_mark_and_capacity() {
    let mut disk = disk();
    assert_eq!(disk.space_level_after(Bytes::ZERO), SpaceLevel::Plenty);
    for (added_bytes, level) in [
        (0, SpaceLevel::Plenty),
        (79, SpaceLevel::Plenty),
        (80, SpaceLevel::Low),
        (100, SpaceLevel::Low),
        (101, SpaceLevel::None),
    ] {
        assert_eq!(disk.space_level_after(Bytes::new(added_bytes)), level, "{added_bytes} pending");
    }
    disk.add(JOB, Bytes::new(80));
    assert_eq!(disk.space_level_after(Bytes::ZERO), SpaceLevel::Low);
    disk.add(JOB, Bytes::new(20));
    assert_eq!(disk.space_level_after(Bytes::ZERO), SpaceLevel::None);
    assert!(disk.fits(Bytes::ZERO) && !disk.fits(Bytes::new(1)));
}

#[test]
fn document_can_grow_shrink_and_be_removed() {
    let mut disk = disk();
    disk.add(JOB, Bytes::new(30));
    disk.add(JOB, Bytes::new(40));
    assert_eq!(disk.stored_size(JOB), Bytes::new(70));
    assert!(disk.fits_in_place(JOB, Bytes::new(100)));
    assert!(!disk.fits_in_place(JOB, Bytes::new(101)));
    assert!(!disk.fits_in_place(JobId(2), Bytes::new(31)));
    disk.replace(JOB, Bytes::new(10));
    assert_eq!((disk.stored_size(JOB), disk.free()), (Bytes::new(10), Bytes::new(90)));
    assert_eq!(disk.remove(JOB), Bytes::new(10));
    assert_eq!(disk.remove(JOB), Bytes::ZERO);
    assert_eq!(disk.free(), Bytes::new(100));
}

#[test]
#[should_panic(expected = "no room for")]
fn adding_beyond_capacity_panics() {
    disk().add(JOB, Bytes::new(101));
}

#[test]
fn failure_loses_all_documents_and_repair_leaves_disk_empty() {
    let mut disk = disk();
    for job in [7, 3, 5] {
        disk.add(JobId(job), Bytes::new(10));
    }
    assert_eq!(disk.fail(), [JobId(3), JobId(5), JobId(7)]);
    assert!(!disk.fits(Bytes::ZERO));
    assert_eq!((disk.space_level_after(Bytes::ZERO), disk.free()), (SpaceLevel::None, Bytes::ZERO));
    assert_eq!(disk.fail(), []);
    disk.repair();
    assert_eq!(
        (disk.space_level_after(Bytes::ZERO), disk.free()),
        (SpaceLevel::Plenty, Bytes::new(100))
    );
}

#[test]
fn reserved_space_is_unavailable_to_other_documents() {
    let mut disk = disk();
    let peer = ServerId(3);
    disk.reserve(JOB, peer, Bytes::new(60));
    assert_eq!((disk.free(), disk.used()), (Bytes::new(40), Bytes::ZERO));
    assert_eq!(disk.space_level_after(Bytes::new(20)), SpaceLevel::Low);
    assert!(!disk.fits(Bytes::new(41)));
    assert!(!disk.fits_incoming((JOB, None), Bytes::new(41)));
    assert!(!disk.fits_incoming((JobId(2), Some(peer)), Bytes::new(41)));
    assert!(
        disk.fits_incoming((JOB, Some(peer)), Bytes::new(100)),
        "free space adds to the reservation"
    );
    disk.append_incoming((JOB, Some(peer)), Bytes::new(50));
    assert_eq!((disk.reserved_for(JOB, peer), disk.free()), (Bytes::new(10), Bytes::new(40)));
    disk.append_incoming((JOB, Some(peer)), Bytes::new(20));
    assert_eq!((disk.reserved_for(JOB, peer), disk.free()), (Bytes::new(0), Bytes::new(30)));
    assert_eq!(disk.release_reservation(JOB, peer), Bytes::ZERO);
    disk.audit();
}

#[test]
fn completing_a_document_releases_its_unused_reservation() {
    let mut disk = disk();
    let peer = ServerId(3);
    disk.reserve(JOB, peer, Bytes::new(60));
    disk.append_incoming((JOB, Some(peer)), Bytes::new(50));
    disk.complete_incoming((JOB, Some(peer)));
    assert_eq!((disk.stored_size(JOB), disk.free()), (Bytes::new(50), Bytes::new(50)));
    assert_eq!(disk.reserved_for(JOB, peer), Bytes::ZERO);
    disk.audit();
}

#[test]
fn old_copy_stays_until_new_one_is_complete() {
    let mut disk = disk();
    disk.add(JOB, Bytes::new(30));
    let document = (JOB, Some(ServerId(3)));
    disk.append_incoming(document, Bytes::new(40));
    assert_eq!((disk.stored_size(JOB), disk.used()), (Bytes::new(30), Bytes::new(70)));
    assert_eq!(disk.abort_incoming(document), Bytes::new(40));
    assert_eq!((disk.stored_size(JOB), disk.used()), (Bytes::new(30), Bytes::new(30)));
    disk.append_incoming(document, Bytes::new(45));
    disk.complete_incoming(document);
    assert_eq!((disk.stored_size(JOB), disk.used()), (Bytes::new(45), Bytes::new(45)));
    assert_eq!(disk.received_size(document), Bytes::ZERO);
}

#[test]
fn failure_clears_reservations() {
    let mut disk = disk();
    disk.reserve(JOB, ServerId(3), Bytes::new(60));
    disk.fail();
    disk.repair();
    assert_eq!(disk.free(), Bytes::new(100));
}

#[test]
fn shared_image_is_stored_once() {
    const IMAGE: JobId = JobId(1);
    let [first, second, third] = [1, 2, 3].map(JobId);
    // The sizes of a document that holds only its metadata, an unencoded image, and an encoded
    // image.
    let header = Bytes::new(1);
    let bitmap = Bytes::new(40);
    let encoded = Bytes::new(10);
    let mut disk = disk();
    disk.add(first, bitmap);
    assert!(!disk.share_image(IMAGE, first, false, header) && disk.has_image(IMAGE));
    assert!(!disk.can_reuse_image(IMAGE, first, false), "the holder cannot reuse its own image");
    assert!(disk.can_reuse_image(IMAGE, second, false));
    assert!(!disk.can_reuse_image(IMAGE, second, true), "the image is not encoded yet");
    disk.add(second, encoded);
    assert!(disk.share_image(IMAGE, second, true, header));
    assert_eq!((disk.stored_size(first), disk.stored_size(second)), (encoded, header));
    disk.add(third, header);
    assert!(
        !disk.share_image(IMAGE, third, false, header),
        "the document is only a header already"
    );
    for job in [first, second, third] {
        assert_eq!(disk.size(IMAGE, job), encoded);
        assert!(disk.is_encoded(IMAGE));
        disk.unshare_image(IMAGE, job, header);
        disk.remove(job);
        disk.audit();
    }
    assert!(!disk.has_image(IMAGE) && disk.used() == Bytes::ZERO);
}

proptest! {
    #[test]
    fn space_accounting_matches_a_reference_model(
        steps in prop::collection::vec((0..10u8, 0..6u32, 0..60u64), 1..80),
    ) {
        const FROM: ServerId = ServerId(9);
        let mut disk = disk();
        // The reference model: the bytes stored, being received and reserved for each of six jobs.
        let mut stored_sizes = [0u64; 6];
        let mut received_sizes = [0u64; 6];
        let mut reserved_sizes = [0u64; 6];
        // Each step has a random number from 0 to 9 that selects the operation.
        for (operation, job, bytes) in steps {
            let id = JobId(job);
            let size = Bytes::new(bytes);
            let document = (id, Some(FROM));
            let stored = &mut stored_sizes[job as usize];
            let received = &mut received_sizes[job as usize];
            let reservation = &mut reserved_sizes[job as usize];
            match operation {
                0 | 1 if disk.fits(size) => {
                    disk.add(id, size);
                    *stored += bytes;
                }
                2 if disk.fits_in_place(id, size) => {
                    disk.replace(id, size);
                    *stored = bytes;
                }
                3 => prop_assert_eq!(disk.remove(id).get(), std::mem::take(stored)),
                // The guard makes disk failures rare.
                4 if bytes < 5 => {
                    for job in 0..6 {
                        disk.abort_incoming((JobId(job), Some(FROM)));
                    }
                    disk.fail();
                    disk.repair();
                    (stored_sizes, received_sizes, reserved_sizes) = ([0; 6], [0; 6], [0; 6]);
                }
                5 if disk.fits(size) => {
                    disk.reserve(id, FROM, size);
                    *reservation += bytes;
                }
                6 if disk.fits_incoming(document, size) => {
                    disk.append_incoming(document, size);
                    *received += bytes;
                    *reservation = reservation.saturating_sub(bytes);
                }
                7 if *received > 0 => {
                    disk.complete_incoming(document);
                    (*stored, *received, *reservation) = (*received, 0, 0);
                }
                8 => {
                    let discarded = disk.abort_incoming(document);
                    prop_assert_eq!(discarded.get(), std::mem::take(received));
                }
                9 => {
                    let released = disk.release_reservation(id, FROM);
                    prop_assert_eq!(released.get(), std::mem::take(reservation));
                }
                _ => {}
            }
            disk.audit();
            let used: u64 = stored_sizes.iter().chain(&received_sizes).sum();
            let committed = used + reserved_sizes.iter().sum::<u64>();
            prop_assert_eq!((disk.used().get(), disk.free().get()), (used, 100 - committed));
        }
    }
}
