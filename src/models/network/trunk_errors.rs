//! The errors that a trunk causes in fax calls: rates that the user gives, and those that follow
//! from packet loss.
//!
//! The loss model was fitted to calls between two spandsp 0.0.6 terminals; `tests/references/voip/README.md`
//! has the method and the data. Its constants are fitted values, not physical times.

use std::fmt;

use crate::base::units::{BitRate, Bytes, Span};

/// The audio in one G.711 packet, in seconds.
const G711_PACKET: f64 = 0.02;
/// The interval between T.38 packets, in seconds.
const T38_PACKET: f64 = 0.03;
/// The number of retransmissions of a page that the model adds up.
const MAX_RETRANSMISSIONS: usize = 20;

/// The way in which a trunk carries fax calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Transport {
    /// Analogue lines or ISDN, which have no packets to lose.
    Circuit,
    T38,
    G711,
}

/// The audio that a G.711 receiver plays in place of a lost packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Concealment {
    Repeat,
    Silence,
}

impl Transport {
    pub(crate) const ALL: [Self; 3] = [Self::Circuit, Self::T38, Self::G711];
}

impl Concealment {
    pub(crate) const ALL: [Self; 2] = [Self::Repeat, Self::Silence];
}

impl fmt::Display for Transport {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.pad(match self {
            Self::Circuit => "circuit",
            Self::T38 => "t38",
            Self::G711 => "g711",
        })
    }
}

impl fmt::Display for Concealment {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.pad(match self {
            Self::Repeat => "repeat",
            Self::Silence => "silence",
        })
    }
}

/// The fitted constants of one path. A *gap* is a loss that reaches the fax terminal, and the *harm
/// rate* is the number of gaps per second, weighted by how likely each is to end a call.
#[derive(Debug, PartialEq)]
struct Path {
    /// The exponent of a burst's length in packets, in the harm rate.
    burst_power: f64,
    /// The factor of each level of redundancy, in the harm rate.
    relief: f64,
    /// The factor and the exponent of the harm rate, in the risk before the first page.
    setup: f64,
    setup_power: f64,
    /// The last seconds of an image, in which a gap damages the page instead of ending the call.
    tail: f64,
    with_ecm: Mode,
    without_ecm: Mode,
}

/// The fitted constants of a path that depend on error correction.
#[derive(Debug, PartialEq)]
struct Mode {
    /// The factors of the harm rate in the risk of a page: per transmission, and per second of
    /// image before the tail. `page_power` is its exponent.
    turn: f64,
    share: f64,
    page_power: f64,
    /// The seconds from the answer to the end of a call that fails before its first page.
    setup_drop: f64,
    /// The seconds from the end of a page's image to the end of a call that fails in that page.
    page_drop: f64,
    gaps: GapEffect,
}

/// The effect of the gaps that a call survives.
#[derive(Debug, PartialEq)]
enum GapEffect {
    /// Each gap spoils `spoilt` seconds of image, which are sent again in a round that costs
    /// `per_round` seconds more.
    Resent { spoilt: f64, per_round: f64 },
    /// A gap in the fraction `damage` of the image damages the page. Lower rates after failed
    /// training lengthen the image by up to the fraction `slowdown`.
    Damaging { damage: f64, slowdown: f64 },
}

const T38: Path = Path {
    burst_power: 0.25,
    relief: 0.76,
    setup: 0.13,
    setup_power: 1.63,
    tail: f64::INFINITY,
    with_ecm: Mode {
        turn: 0.362,
        share: 0.0,
        page_power: 1.96,
        setup_drop: 11.0,
        page_drop: 20.0,
        gaps: GapEffect::Resent { spoilt: 0.29, per_round: 6.4 },
    },
    without_ecm: Mode {
        turn: 0.024,
        share: 0.0,
        page_power: 1.0,
        setup_drop: 19.0,
        page_drop: 0.0,
        gaps: GapEffect::Damaging { damage: 0.95, slowdown: 0.0 },
    },
};
const G711_REPEAT: Path = Path {
    burst_power: 0.47,
    relief: 1.0,
    setup: 0.364,
    setup_power: 1.99,
    tail: f64::INFINITY,
    with_ecm: Mode {
        turn: 0.277,
        share: 0.0,
        page_power: 1.39,
        setup_drop: 31.0,
        page_drop: 18.0,
        gaps: GapEffect::Resent { spoilt: 0.56, per_round: 5.0 },
    },
    without_ecm: Mode {
        turn: 0.126,
        share: 0.0,
        page_power: 1.0,
        setup_drop: 33.0,
        page_drop: 0.0,
        gaps: GapEffect::Damaging { damage: 1.14, slowdown: 0.77 },
    },
};
const G711_SILENCE: Path = Path {
    burst_power: 0.0,
    relief: 1.0,
    setup: 2.75,
    setup_power: 1.38,
    tail: 5.8,
    with_ecm: Mode {
        turn: 0.167,
        share: 1.15,
        page_power: 1.0,
        setup_drop: 24.0,
        page_drop: 10.0,
        gaps: GapEffect::Resent { spoilt: 4.78, per_round: 0.5 },
    },
    without_ecm: Mode {
        turn: 2.4,
        share: 0.725,
        page_power: 1.0,
        setup_drop: 24.0,
        page_drop: 8.0,
        gaps: GapEffect::Damaging { damage: 1.04, slowdown: 0.0 },
    },
};

/// The packet loss on a path.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct PacketLoss {
    path: &'static Path,
    gaps_per_second: f64,
    harm_rate: f64,
}

impl PacketLoss {
    /// Describes T.38 in which each packet repeats the `redundancy` packets before it. `burst` is
    /// the mean length of an outage, or `None` if packets are lost independently.
    pub(crate) fn t38(loss: f64, burst: Option<Span>, redundancy: u32) -> Self {
        let redundancy = f64::from(redundancy);
        let gaps_per_second = match burst.map(Span::as_secs_f64) {
            // Only the outages that outlast the redundancy leave a gap.
            Some(burst) => {
                let outlasting = libm::pow(1.0 - G711_PACKET / burst, 1.5 * redundancy);
                loss / burst * outlasting
            }
            None => libm::pow(loss, redundancy + 1.0) / T38_PACKET,
        };
        Self::new(&T38, gaps_per_second, burst, redundancy)
    }

    /// Describes G.711. See [`Self::t38`] for `burst`.
    pub(crate) fn g711(loss: f64, burst: Option<Span>, concealment: Concealment) -> Self {
        let path = match concealment {
            Concealment::Repeat => &G711_REPEAT,
            Concealment::Silence => &G711_SILENCE,
        };
        Self::new(path, loss / burst.map_or(G711_PACKET, Span::as_secs_f64), burst, 0.0)
    }

    fn new(
        path: &'static Path,
        gaps_per_second: f64,
        burst: Option<Span>,
        redundancy: f64,
    ) -> Self {
        let burst_packets = burst.map_or(1.0, |it| it.as_secs_f64() / G711_PACKET);
        let weight =
            libm::pow(burst_packets, path.burst_power) * libm::pow(path.relief, redundancy);
        Self { path, gaps_per_second, harm_rate: gaps_per_second * weight }
    }

    /// Returns the effect on a call with page data at `rate`.
    pub(crate) const fn in_call(self, rate: BitRate, has_ecm: bool) -> LossyCall {
        let mode = if has_ecm { &self.path.with_ecm } else { &self.path.without_ecm };
        LossyCall { loss: self, mode, rate }
    }
}

/// Returns the probability of at least one event, if `expected` occur on average.
fn at_least_one(expected: f64) -> f64 {
    -libm::expm1(-expected)
}

/// The effect of packet loss on one call. Pages are given by their size as sent.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LossyCall {
    loss: PacketLoss,
    mode: &'static Mode,
    rate: BitRate,
}

impl LossyCall {
    /// Returns the probability of a gap within `seconds`.
    fn gap_within(self, seconds: f64) -> f64 {
        at_least_one(self.loss.gaps_per_second * seconds)
    }

    fn image_seconds(self, page: Bytes) -> f64 {
        self.rate.time_for(page).as_secs_f64()
    }

    /// Returns the mean number of retransmissions of `page`, and their image time in seconds.
    fn retransmissions(self, page: Bytes) -> (f64, f64) {
        let GapEffect::Resent { spoilt, .. } = self.mode.gaps else { return (0.0, 0.0) };
        let resent_fraction = self.gap_within(spoilt);
        let mut count = 0.0;
        let mut seconds = 0.0;
        let mut last = self.image_seconds(page);
        for _ in 0..MAX_RETRANSMISSIONS {
            count += self.gap_within(last);
            last *= resent_fraction;
            seconds += last;
        }
        (count, seconds)
    }

    /// Returns the probability that the call drops before its first page.
    pub(crate) fn fails_before_page(self) -> f64 {
        let PacketLoss { path, harm_rate, .. } = self.loss;
        at_least_one(libm::pow(harm_rate, path.setup_power) * path.setup)
    }

    /// Returns the probability that the call drops in `page`.
    pub(crate) fn fails_in_page(self, page: Bytes) -> f64 {
        let Mode { turn, share, page_power, .. } = *self.mode;
        let transmissions = 1.0 + self.retransmissions(page).0;
        let before_tail = (self.image_seconds(page) - self.loss.path.tail).max(0.0);
        let exposure = turn * transmissions + share * before_tail;
        at_least_one(libm::pow(self.loss.harm_rate, page_power) * exposure)
    }

    /// Returns the probability that `page` is confirmed although it has errors.
    pub(crate) fn damages_page(self, page: Bytes) -> f64 {
        let GapEffect::Damaging { damage, .. } = self.mode.gaps else { return 0.0 };
        self.gap_within(damage * self.image_seconds(page).min(self.loss.path.tail))
    }

    /// Returns the mean time that the loss adds to `page`.
    pub(crate) fn extra_time(self, page: Bytes) -> Span {
        Span::from_secs_f64(match self.mode.gaps {
            GapEffect::Resent { per_round, .. } => {
                let (count, seconds) = self.retransmissions(page);
                seconds + count * per_round
            }
            GapEffect::Damaging { slowdown, .. } => {
                slowdown * self.image_seconds(page) * self.gap_within(1.0)
            }
        })
    }

    /// Returns the time from the answer to the end of a call that drops before its first page.
    pub(crate) fn time_to_drop_before_page(self) -> Span {
        Span::from_secs_f64(self.mode.setup_drop)
    }

    /// Returns the time from the start of `page` until the terminals give up on a call that drops
    /// in it.
    pub(crate) fn time_to_drop_in_page(self, page: Bytes) -> Span {
        Span::from_secs_f64(self.image_seconds(page) + self.mode.page_drop)
    }
}

/// The errors of one trunk. The given rates and those of the loss are independent.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct TrunkErrors {
    pub(crate) fails_before_page: f64,
    pub(crate) fails_in_page: f64,
    pub(crate) extra_time_per_page: Span,
    pub(crate) loss: Option<PacketLoss>,
}
