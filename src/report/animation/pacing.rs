//! Maps simulated time to playback time, so that events milliseconds apart are slow enough to
//! follow and idle hours pass in seconds.

use super::{CaptionKind, Recording};
use crate::base::ordering::CompactMap;

/// The minimum playback time after a major event: the start of a transfer, or a caption other than
/// a `Detail`.
const MIN_MAJOR_GAP_MS: f64 = 2_200.0;
/// The minimum playback time after a caption of kind `Detail`.
const MIN_DETAIL_GAP_MS: f64 = 500.0;
/// The maximum playback time between two events.
const MAX_GAP_MS: f64 = 4_500.0;
/// The playback time before the first event.
const LEAD_IN_MS: u64 = 500;
/// The playback time after the last event.
const LEAD_OUT_MS: u64 = 2_500;

/// Keyframes of `[simulated time, playback time]` in milliseconds. Both times increase, and are
/// interpolated linearly between keyframes.
pub(super) struct Pacing(Vec<[u64; 2]>);

impl Pacing {
    pub(super) fn new(recording: &Recording<'_>) -> Self {
        // Maps the time of each event to whether the event is major: a transfer, or a caption other
        // than a `Detail`.
        let mut events: CompactMap<u64, bool> = CompactMap::new();
        for caption in &recording.captions {
            *events.entry(caption.at).or_default() |= caption.kind != CaptionKind::Detail;
        }
        events.extend(recording.transfers.iter().map(|it| (it.start, true)));
        let mut keyframes = vec![[0, 0]];
        let mut previous_at = 0;
        let mut playback = 0;
        let mut after_major = false;
        for (at, is_major) in events {
            if at > previous_at {
                // The first gap is the lead-in, unless a major event at time 0 needs time to be
                // seen.
                playback += if keyframes.len() == 1 && !after_major {
                    LEAD_IN_MS
                } else {
                    playback_gap(at - previous_at, after_major)
                };
                keyframes.push([at, playback]);
            }
            after_major = is_major;
            previous_at = at;
        }
        keyframes.push([recording.end.max(previous_at + 1), playback + LEAD_OUT_MS]);
        Self(keyframes)
    }

    /// Converts the simulated time `instant` to playback time.
    pub(super) fn playback_time(&self, instant: u64) -> u64 {
        let next = self.0.partition_point(|[at, _]| *at <= instant).clamp(1, self.0.len() - 1);
        let [from, playback_from] = self.0[next - 1];
        let [to, playback_to] = self.0[next];
        let scaled_offset =
            u128::from(instant.min(to) - from) * u128::from(playback_to - playback_from);
        playback_from + (scaled_offset / u128::from(to - from)) as u64
    }

    /// Returns the total playback time.
    pub(super) fn duration(&self) -> u64 {
        self.0[self.0.len() - 1][1]
    }
}

/// Returns the playback time for a gap of `millis` in simulated time. The result grows
/// logarithmically with the gap, up to a limit, and is longer after a major event.
fn playback_gap(millis: u64, after_major: bool) -> u64 {
    let min_gap = if after_major { MIN_MAJOR_GAP_MS } else { MIN_DETAIL_GAP_MS };
    (min_gap + 300.0 * libm::log2(1.0 + millis as f64 / 5_000.0)).min(MAX_GAP_MS) as u64
}

#[cfg(test)]
mod tests {
    use super::super::{Caption, empty_recording};
    use super::*;

    #[test]
    fn playback_stretches_milliseconds_and_compresses_hours() {
        let mut recording = empty_recording();
        let caption = |at| Caption { at, text: String::new(), kind: CaptionKind::Plain };
        recording.captions = [1_000, 1_002, 36_000_000].map(caption).into();
        recording.end = 40_000_000;
        let pacing = Pacing::new(&recording);
        let [first, second, last] = [1_000, 1_002, 36_000_000].map(|at| pacing.playback_time(at));
        assert!(second - first > 2_000 && last - second < 5_000, "{first} {second} {last}");
        assert!(pacing.playback_time(1_001) > first && pacing.playback_time(1_001) < second);
        assert_eq!(
            (pacing.playback_time(0), pacing.playback_time(recording.end)),
            (0, pacing.duration())
        );
    }
}
