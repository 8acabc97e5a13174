//! Durations of the phases of a Group 3 call (T.30): constant overheads plus page data at the
//! negotiated rate. Abbreviations such as CED, DIS and MCF are the names of T.30's signals.
//!
//! The constants were measured between two instances of spandsp 0.0.6, a software fax modem, whose
//! audio was connected by an error-free channel. That software uses the minimum times that T.30
//! allows (CED of 2.6 s, 32 preamble flags), so the durations are close to those of the fastest
//! possible Group 3 call. Time zero is the moment of answer.
//!
//! The durations of V.34 (Super G3) calls were not measured; they come from service manuals.

use super::{Capabilities, Coding, Modem, V34Rate, v34};
use crate::base::units::{BitRate, Bytes, Span};

/// Answer tone, identification and capabilities of the called side: CED, CSI, DIS.
const ANSWER: Span = Span::from_millis(4_788);
/// Identification of the calling side and the settings it selects: TSI, DCS.
const SELECT_MODE: Span = Span::from_millis(1_961);
/// TSI and DCS with error correction, which makes DCS longer.
const SELECT_MODE_WITH_ECM: Span = Span::from_millis(1_992);
/// Confirmation to receive: CFR.
const CONFIRM_TO_RECEIVE: Span = Span::from_millis(1_119);
/// End of procedure or multi-page signal: EOP, MPS. The measured time is the same for both.
const POST_MESSAGE: Span = Span::from_millis(1_115);
/// Partial page signal: PPS. It replaces EOP and MPS when error correction is used.
const PARTIAL_PAGE: Span = Span::from_millis(1_226);
/// Message confirmation: MCF.
const CONFIRMATION: Span = Span::from_millis(1_150);
/// Disconnect: DCN.
const DISCONNECT: Span = Span::from_millis(1_178);

/// How long a sender waits for a response: timer T4 of an automatic unit (T.30 §5.4, 3 s +-15 %).
const T4_TIMEOUT: Span = Span::from_secs(3);
/// How many times a command is sent before the sender gives up (T.30 §5.4).
const MAX_COMMAND_ATTEMPTS: u64 = 3;
/// How long a busy receiver may keep the sender waiting with RNR (receive not ready): timer T5
/// (T.30 §A.5.4.1, 60 s +-5 s).
const T5_TIMEOUT: Span = Span::from_secs(60);

/// Bytes of page data per error correction frame, the size that the sender selects in DCS (T.4
/// Annex A).
const FRAME_BYTES: u64 = 256;
/// Frames per block: the maximum that one partial page signal can cover (T.4 Annex A).
const BLOCK_FRAMES: u64 = 256;
/// Bits per frame on the line: 256 data bytes plus address, control, FCF, frame number, FCS and
/// flag.
const FRAME_BITS: u64 = 2_104;

/// The durations of a call's phases, for its negotiated settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CallTimes {
    capabilities: Capabilities,
    /// The rate of the call if it uses V.34, which then replaces the modem in `capabilities`.
    v34: Option<V34Rate>,
    /// The duration of the call from the answer, if it is prescribed instead of computed.
    fixed_duration: Option<Span>,
    /// The number of pages over which `fixed_duration` is spread evenly, or 0 if all of it elapses
    /// before the first page.
    page_count: u32,
}

impl CallTimes {
    /// Creates the timing of a call with the negotiated `capabilities`. Panics on MMR without error
    /// correction, which T.30 does not allow and [`negotiate`](super::negotiate) never returns.
    pub(crate) fn new(capabilities: Capabilities) -> Self {
        assert!(
            capabilities.ecm || capabilities.coding != Coding::Mmr,
            "MMR needs error correction mode"
        );
        Self { capabilities, v34: None, fixed_duration: None, page_count: 0 }
    }

    /// Makes the call use V.34 at `rate`, if that is given and the call has error correction, which
    /// V.34 requires (T.30 Annex F).
    #[must_use]
    pub(crate) fn with_v34(self, rate: Option<V34Rate>) -> Self {
        Self { v34: rate.filter(|_| self.capabilities.ecm), ..self }
    }

    /// Returns the rate of the call if it uses V.34.
    pub(crate) const fn v34(self) -> Option<V34Rate> {
        self.v34
    }

    /// Fixes the call's duration, counted from the answer, regardless of what is sent. The whole
    /// duration elapses before the first page, and the later phases take no time. The call takes
    /// longer only if the receiver delays a confirmation (see [`Self::longest_hold`]).
    #[must_use]
    pub(crate) fn with_fixed_duration(self, fixed_duration: Span) -> Self {
        Self { fixed_duration: Some(fixed_duration), ..self }
    }

    /// Spreads the fixed duration evenly over `pages` pages.
    #[must_use]
    pub(crate) fn spread_over_pages(self, pages: u32) -> Self {
        Self { page_count: pages, ..self }
    }

    /// Returns the [fixed duration](Self::with_fixed_duration) if all of it elapses before the
    /// first page.
    pub(crate) fn upfront_duration(self) -> Option<Span> {
        self.fixed_duration.filter(|_| self.page_count == 0)
    }

    /// Returns whether the call has a [fixed duration](Self::with_fixed_duration).
    pub(crate) const fn has_fixed_duration(self) -> bool {
        self.fixed_duration.is_some()
    }

    /// Returns the rate of page data.
    pub(crate) fn bit_rate(self) -> BitRate {
        self.v34.map_or(self.capabilities.modem.rate(), V34Rate::bit_rate)
    }

    /// Returns the negotiated settings.
    pub(crate) const fn capabilities(self) -> Capabilities {
        self.capabilities
    }

    /// Returns the time from the answer to the start of the first page: CED, CSI, DIS; TSI, DCS;
    /// training and TCF; CFR.
    pub(crate) fn before_first_page(self) -> Span {
        if let Some(fixed_duration) = self.fixed_duration {
            return if self.page_count == 0 { fixed_duration } else { Span::ZERO };
        }
        if self.v34.is_some() {
            return v34::BEFORE_FIRST_PAGE;
        }
        let select_mode = if self.capabilities.ecm { SELECT_MODE_WITH_ECM } else { SELECT_MODE };
        ANSWER + select_mode + training(self.capabilities.modem) + CONFIRM_TO_RECEIVE
    }

    /// Returns the time from the start of a page until its post-message command has been received.
    /// `bytes` is the size as sent, including EOL codes, fill and RTC.
    ///
    /// With error correction, a page of more than 65,536 bytes is sent in several blocks. The time
    /// includes the confirmations of all blocks but the last.
    #[inline]
    pub(crate) fn page(self, bytes: Bytes) -> Span {
        if let Some(fixed_duration) = self.fixed_duration {
            return Span::from_nanos(
                fixed_duration.as_nanos().checked_div(self.page_count.into()).unwrap_or(0),
            );
        }
        let modem = self.capabilities.modem;
        if !self.capabilities.ecm {
            return page_overhead(modem) + modem.rate().time_for(bytes) + POST_MESSAGE;
        }
        let frames = bytes.get().div_ceil(FRAME_BYTES);
        let blocks = frames.div_ceil(BLOCK_FRAMES).max(1);
        let overhead = match self.v34 {
            Some(_) => v34::BLOCK_OVERHEAD,
            None => block_overhead(modem) + PARTIAL_PAGE,
        };
        overhead * blocks + self.frame_time() * frames + self.confirmation() * (blocks - 1)
    }

    /// Returns the time from receiving the post-message command until its confirmation (MCF) has
    /// been received.
    pub(crate) fn confirmation(self) -> Span {
        match (self.fixed_duration, self.v34) {
            (Some(_), _) => Span::ZERO,
            (None, Some(_)) => v34::CONFIRMATION,
            (None, None) => CONFIRMATION,
        }
    }

    /// Returns the time from the last confirmation until the called side has received DCN.
    pub(crate) fn disconnect(self) -> Span {
        match (self.fixed_duration, self.v34) {
            (Some(_), _) => Span::ZERO,
            (None, Some(_)) => v34::DISCONNECT,
            (None, None) => DISCONNECT,
        }
    }

    /// Returns the time from the answer to the end of a call that sends `pages` without delay.
    pub(crate) fn whole_call(self, pages: &[Bytes]) -> Span {
        let add_page = |sum, &bytes| sum + self.page(bytes) + self.confirmation();
        pages.iter().fold(self.before_first_page(), add_page) + self.disconnect()
    }

    /// Returns the time from the answer to the end of a server-to-server call that carries a
    /// control message and no page: CED, CSI, DIS; TSI and the message in place of DCS; CFR; DCN.
    pub(crate) fn setup_only() -> Span {
        ANSWER + SELECT_MODE + CONFIRM_TO_RECEIVE + DISCONNECT
    }

    /// Returns how long a receiver that is out of disk space can delay its confirmation before the
    /// sender gives up, counted from receiving the post-message command.
    ///
    /// With error correction, the receiver answers RNR until T5 expires: 60 s (T.30 §A.5.4.1).
    /// Without it, the receiver can only stay silent. The sender then sends its command three times
    /// and waits T4 = 3 s after each (T.30 §5.4); three waits and two repetitions take 11.23 s.
    pub(crate) fn longest_hold(self) -> Span {
        longest_hold(self.capabilities.ecm)
    }

    /// Returns the time for one frame, including HDLC bit stuffing (ISO 3309). The stuffing
    /// overhead depends on the data; these ratios were measured on ITU-T test charts 1 and 2.
    fn frame_time(self) -> Span {
        // The number of bits on the line for every 10,000 bits before stuffing.
        let stuffed_per_10_000 = match self.capabilities.coding {
            Coding::Mh => 10_120,
            Coding::Mr => 10_175,
            Coding::Mmr => 10_150,
        };
        // The factor is 10^9 nanoseconds per second, divided by the 10,000 above.
        let nanos_times_rate = FRAME_BITS * stuffed_per_10_000 * 100_000;
        Span::from_nanos(nanos_times_rate / self.bit_rate().get())
    }
}

/// Returns [`CallTimes::longest_hold`] for a call with or without error correction.
#[inline]
pub(crate) fn longest_hold(has_ecm: bool) -> Span {
    if has_ecm {
        T5_TIMEOUT
    } else {
        T4_TIMEOUT * MAX_COMMAND_ATTEMPTS + POST_MESSAGE * (MAX_COMMAND_ATTEMPTS - 1)
    }
}

/// Returns the time for training and the 1.5 s TCF. Measured at 14,400, 9,600 (V.29), 4,800 and
/// 2,400 bit/s; the other rates of a modulation have the same training time.
const fn training(modem: Modem) -> Span {
    Span::from_millis(match modem {
        Modem::V17At14400 | Modem::V17At12000 | Modem::V17At9600 | Modem::V17At7200 => 3_041,
        Modem::V29At9600 | Modem::V29At7200 => 1_900,
        Modem::V27terAt4800 => 2_383,
        Modem::V27terAt2400 => 2_637,
    })
}

/// Returns the overhead of a page without error correction, beyond its data and post-message
/// command: training and line turnarounds. All values are measured except that of V.17 at 9,600
/// bit/s, which is interpolated between its neighbours. Only one measured call fell back to that
/// rate, and it took 24 ms longer than the interpolated value predicts.
const fn page_overhead(modem: Modem) -> Span {
    Span::from_millis(match modem {
        Modem::V17At14400 => 320,
        Modem::V17At12000 => 318,
        Modem::V17At9600 | Modem::V17At7200 => 319,
        Modem::V29At9600 => 413,
        Modem::V29At7200 => 400,
        Modem::V27terAt4800 => 894,
        Modem::V27terAt2400 => 1_145,
    })
}

/// Returns the overhead of an error correction block, beyond its frames and command: training,
/// flags, RCP and line turnarounds. Measured at the same rates as [`training`]; the other rates of
/// a modulation are assumed to have the same overhead.
const fn block_overhead(modem: Modem) -> Span {
    Span::from_millis(match modem {
        Modem::V17At14400 | Modem::V17At12000 | Modem::V17At9600 | Modem::V17At7200 => 500,
        Modem::V29At9600 | Modem::V29At7200 => 580,
        Modem::V27terAt4800 => 1_030,
        Modem::V27terAt2400 => 1_240,
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const MEASURED_CALLS: &str = include_str!("../../../../tests/fixtures/t30_calls.csv");

    fn times_without_ecm(modem: Modem) -> CallTimes {
        CallTimes::new(Capabilities { modem, ecm: false, coding: Coding::Mh })
    }

    /// Asserts that the duration `model` differs from `measured` (in seconds) by at most
    /// `tolerance_per_10_000` parts in 10,000.
    fn assert_close(
        model: Span,
        measured: &str,
        tolerance_per_10_000: u64,
        call: &csv::StringRecord,
    ) {
        let measured = Span::from_secs_f64(measured.parse().unwrap());
        let difference = model.as_nanos().abs_diff(measured.as_nanos());
        assert!(
            difference * 10_000 <= measured.as_nanos() * tolerance_per_10_000,
            "{model:?} for {measured:?} in {call:?}"
        );
    }

    #[test]
    fn model_matches_all_180_measured_calls() {
        let mut reader = csv::Reader::from_reader(MEASURED_CALLS.as_bytes());
        let headers = reader.headers().unwrap().clone();
        let mut calls = 0;
        for call in reader.records() {
            let call = call.unwrap();
            let field =
                |name: &str| &call[headers.iter().position(|header| header == name).unwrap()];
            let modem = match field("rate_bit_s") {
                "14400" => Modem::V17At14400,
                "9600" => Modem::V29At9600,
                "4800" => Modem::V27terAt4800,
                "2400" => Modem::V27terAt2400,
                other => panic!("no call was measured at {other} bit/s"),
            };
            let ecm = field("ecm") == "1";
            let coding = Coding::ALL.into_iter().find(|it| it.name() == field("coding")).unwrap();
            let times = CallTimes::new(Capabilities { modem, ecm, coding });
            let pages: Vec<Bytes> = field("page_octets")
                .split(';')
                .map(|bytes| Bytes::new(bytes.parse().unwrap()))
                .collect();
            assert_eq!(pages.len().to_string(), field("pages"));
            let page_times = pages.iter().map(|&bytes| times.page(bytes) + times.confirmation());
            let total = page_times.fold(times.before_first_page(), |sum, page| sum + page);
            let total = total + times.disconnect();
            let until_last_confirmation = total.saturating_sub(times.disconnect());
            let tolerance_per_10_000 = if ecm { 80 } else { 10 };
            assert_close(total, field("call_end_s"), tolerance_per_10_000, &call);
            assert_close(
                until_last_confirmation,
                field("last_mcf_end_s"),
                tolerance_per_10_000,
                &call,
            );
            calls += 1;
        }
        assert_eq!(calls, 180);
    }

    /// The values are milliseconds from CFR to MCF for ITU-T test chart 1 (18,738 bytes in MH at
    /// standard resolution), in calls that fell back to each rate after failed training. They were
    /// measured in the same setup as the constants.
    #[test]
    fn model_matches_fallback_rates_within_25_ms() {
        let measured_millis = [
            (Modem::V17At14400, 12_992),
            (Modem::V17At12000, 15_073),
            (Modem::V17At9600, 18_223),
            (Modem::V29At9600, 18_288),
            (Modem::V17At7200, 23_401),
            (Modem::V29At7200, 23_492),
        ];
        for (modem, millis) in measured_millis {
            let times = times_without_ecm(modem);
            let model = times.page(Bytes::new(18_738)) + times.confirmation();
            let difference = model.as_nanos().abs_diff(Span::from_millis(millis).as_nanos());
            assert!(difference <= 25_000_000, "{modem}: {model:?}, not {millis} ms");
        }
    }

    #[test]
    fn control_call_takes_only_setup_and_disconnect_time() {
        assert_eq!(CallTimes::setup_only(), Span::from_millis(9_046));
    }

    #[test]
    fn receiver_can_hold_longer_with_error_correction() {
        let ecm = Capabilities { modem: Modem::V17At14400, ecm: true, coding: Coding::Mmr };
        assert_eq!(CallTimes::new(ecm).longest_hold(), Span::from_secs(60));
        assert_eq!(times_without_ecm(Modem::V17At14400).longest_hold(), Span::from_millis(11_230));
    }

    #[test]
    #[should_panic(expected = "MMR needs error correction mode")]
    fn mmr_without_error_correction_panics() {
        CallTimes::new(Capabilities { modem: Modem::V29At9600, ecm: false, coding: Coding::Mmr });
    }

    #[test]
    fn multi_block_page_includes_confirmations_of_earlier_blocks() {
        let ecm = Capabilities { modem: Modem::V17At14400, ecm: true, coding: Coding::Mh };
        let times = CallTimes::new(ecm);
        let block = times.page(Bytes::new(65_536));
        let two_blocks = times.page(Bytes::new(65_537));
        let one_byte_block = times.page(Bytes::new(1));
        assert_eq!(two_blocks, block + times.confirmation() + one_byte_block);
    }

    proptest! {
        #[test]
        fn more_bytes_never_take_less_time(
            modem in prop::sample::select(Modem::ALL.to_vec()),
            ecm: bool,
            bytes in 0_u64..1_000_000,
            extra in 0_u64..1_000_000,
        ) {
            let times = CallTimes::new(Capabilities { modem, ecm, coding: Coding::Mr });
            let page = times.page(Bytes::new(bytes));
            prop_assert!(times.page(Bytes::new(bytes + extra)) >= page);
        }
    }
}
