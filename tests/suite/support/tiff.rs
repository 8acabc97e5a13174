//! Writes minimal TIFF files.

/// Returns a TIFF file of `pages` equal pages, 1,728 pixels wide, that share one strip.
pub(crate) fn tiff(pages: u32, height: u32, bits: u32, compression: u32, strip: &[u8]) -> Vec<u8> {
    let length = strip.len() as u32;
    // The tags are width, height, bits per sample, compression, photometric interpretation (0 is
    // white), strip offset and strip length.
    let entries: [(u32, u32); 7] = [
        (256, 1_728),
        (257, height),
        (258, bits),
        (259, compression),
        (262, 0),
        (273, 8),
        (279, length),
    ];
    let mut file = [b"II\x2A\0", &(8 + length).to_le_bytes(), strip].concat();
    for page in 1..=pages {
        file.extend(7_u16.to_le_bytes());
        for (tag, value) in entries {
            // Each entry has one value of type LONG (4).
            file.extend([tag | 4 << 16, 1, value].map(u32::to_le_bytes).concat());
        }
        let next = if page < pages { file.len() as u32 + 4 } else { 0 };
        file.extend(next.to_le_bytes());
    }
    file
}
