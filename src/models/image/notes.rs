//! Notes for the user about pages that were not read exactly as they are.

/// The condition of a scan line, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum LineState {
    Intact,
    /// The line was replaced by an approximation.
    Damaged,
    /// The line, or a tile of it, was left white.
    Missing,
}

/// The most pages whose damage is described, and the most ranges of numbers in a sentence.
const MAX_LISTED: usize = 5;

/// The notes on one file. Page and line numbers start at 1.
#[derive(Debug, Default)]
pub(super) struct Notes {
    thresholded_pages: Vec<usize>,
    damaged_pages: Vec<usize>,
    /// Sentences about the first [`MAX_LISTED`] damaged pages.
    damage: Vec<String>,
}

impl Notes {
    /// Records that a greyscale or colour page was converted to black and white.
    pub(super) fn add_thresholded(&mut self, page: usize) {
        self.thresholded_pages.push(page);
    }

    /// Records those lines of a page that are not intact, if any.
    pub(super) fn add_damage(&mut self, page: usize, lines: &[LineState]) {
        if lines.iter().all(|&state| state == LineState::Intact) {
            return;
        }
        self.damaged_pages.push(page);
        if self.damaged_pages.len() > MAX_LISTED {
            return;
        }
        for (state, consequence) in [
            (LineState::Damaged, "damaged, so the sizes are approximate"),
            (LineState::Missing, "unreadable and left white, so the sizes may be too small"),
        ] {
            let numbers: Vec<_> = (1..=lines.len()).filter(|it| lines[it - 1] == state).collect();
            if let Some((subject, verb)) = list("line", &numbers) {
                self.damage.push(format!("{subject} of page {page} {verb} {consequence}"));
            }
        }
    }

    pub(super) fn first_damaged_page(&self) -> Option<usize> {
        self.damaged_pages.first().copied()
    }

    pub(super) fn into_sentences(self) -> Vec<String> {
        let mut sentences = self.damage;
        let other_pages = self.damaged_pages.get(MAX_LISTED..).unwrap_or_default();
        if let Some((subject, verb)) = list("page", other_pages) {
            sentences.push(format!("{subject} {verb} damaged too"));
        }
        if let Some((subject, verb)) = list("page", &self.thresholded_pages) {
            sentences.push(format!(
                "{subject} {verb} greyscale or colour, read as black below 50 % brightness; \
                 dithered pictures would take longer to send"
            ));
        }
        sentences
    }
}

/// Returns a subject such as "lines 3, 7-9" and the matching form of "to be", or `None` if there
/// are no numbers. `numbers` must be in ascending order.
fn list(noun: &str, numbers: &[usize]) -> Option<(String, &'static str)> {
    let mut ranges = numbers.chunk_by(|first, second| first + 1 == *second);
    let format_range = |range: &[usize]| match range {
        [first, .., last] => format!("{first}-{last}"),
        _ => range[0].to_string(),
    };
    let listed = ranges.by_ref().take(MAX_LISTED).map(format_range).collect::<Vec<_>>().join(", ");
    match (numbers.len(), ranges.flatten().count()) {
        (0, _) => None,
        (1, _) => Some((format!("{noun} {listed}"), "is")),
        (_, 0) => Some((format!("{noun}s {listed}"), "are")),
        (_, unlisted) => Some((format!("{noun}s {listed} and {unlisted} more"), "are")),
    }
}
