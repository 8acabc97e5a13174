//! The keys for the errors that a trunk causes, and for the limits that its carrier sets on calls.

#![expect(clippy::struct_field_names, reason = "fields are named after their keys")]

use super::root::Scenario;
use crate::base::ids::{ServerId, TrunkId};
use crate::base::units::{BitRate, Bytes, Span};
use crate::models::network::facsimile::Modem;
use crate::models::network::trunk_errors::{Concealment, PacketLoss, Transport, TrunkErrors};
use crate::scenario::syntax::entity_tables::named_tables;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::{choice_of, integer, probability, quantity};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::Table;

// The range of the measurements in `tests/references/voip`.
const MAX_MEASURED_LOSS: f64 = 0.05;
const MAX_MEASURED_REDUNDANCY: u32 = 3;
const MAX_MEASURED_BURST: Span = Span::from_millis(120);
const SLOWEST_MEASURED_MODEM: Modem = Modem::V29At9600;

/// Loss is worth a sentence if it drops or damages this fraction of the faxes of one typical page.
const NOTICEABLE_RATE: f64 = 0.01;
/// ITU-T test chart 1 at fine resolution, in MMR.
const TYPICAL_PAGE: Bytes = Bytes::new(18_103);
const TYPICAL_RATE: BitRate = Modem::V17At14400.rate();

/// A trunk on which fewer calls than this get one page through carries no fax.
const MIN_SUCCESS_RATE: f64 = 0.000_1;
/// No T.30 call completes its handshake and a page in this time.
const TOO_SHORT_FOR_A_PAGE: Span = Span::from_secs(5);

const LOSS_CAVEAT: &str = "The effect of packet loss comes from measurements of one software fax \
    implementation, spandsp. With a real HylaFAX, the share of failed calls differed from it by up \
    to 42 percentage points.";
const RANGE_CAVEAT: &str =
    "Some packet loss here is outside the measured range, and its effect is extrapolated.";
const DAMAGE_CAVEAT: &str = "In calls without error correction, packet loss damages pages. Such faxes \
    count as delivered; the metric `damaged` counts them.";

section! {
    /// The errors that a trunk causes in calls with remote fax machines, in both directions.
    pub(crate) struct TrunkQuality {
        /// Probability that a call on it drops between the answer and the first page. This and the
        /// next two keys add to the errors of the remote machine and of `packet-loss`.
        fails_before_page: f64 = probability(), default "0";
        /// Probability per page that a call on it drops during that page.
        fails_in_page: f64 = probability(), default "0";
        /// Time that it adds to each page, also on top of a `holding-time` or a logged duration.
        extra_time_per_page: Span = quantity("0 s", "1 h"), default r#""0 s""#;
        /// How it carries faxes: "circuit" (analogue or ISDN), "t38" (fax relay over IP) or "g711"
        /// (audio over IP).
        transport: Transport = choice_of(&Transport::ALL), default r#""circuit""#;
        /// Fraction of the packets that are lost or too late, in each direction. Dropped calls,
        /// longer pages and damaged faxes follow from a measured model. Needs an IP `transport`.
        packet_loss: f64 = probability(), default "0";
        /// Mean length of an outage, if packets are lost in bursts. Default: each is lost
        /// independently.
        loss_burst: Option<Span> = quantity("40 ms", "500 ms"), optional;
        /// For T.38, the number of earlier packets that each packet repeats.
        redundancy: u32 = integer(0, 10), default "0";
        /// For G.711, what the receiver plays in place of a lost packet: "repeat" (the packet before
        /// it) or "silence", which does far more harm.
        concealment: Concealment = choice_of(&Concealment::ALL), default r#""repeat""#;
    }
}

section! {
    /// The limits that a carrier sets on the calls of a trunk.
    pub(crate) struct CallLimits {
        /// Time from the answer after which the carrier cuts a call with a remote fax machine, as a
        /// SIP session timer can. Default: no limit.
        max_call_time: Option<Span> = quantity("1 s", "30 d"), optional;
        /// The most outgoing calls that may start in any second. At the limit, the trunk has no
        /// channel for them, and `when-full` applies. Default: no limit.
        max_calls_per_second: Option<u32> = integer(1, 100_000), optional;
        /// The same for any minute.
        max_calls_per_minute: Option<u32> = integer(1, 100_000), optional;
    }
}

impl TrunkQuality {
    fn loss(&self) -> Option<PacketLoss> {
        let loss = Some(self.packet_loss).filter(|&it| it > 0.0)?;
        let burst = self.loss_burst;
        match self.transport {
            Transport::Circuit => None,
            Transport::T38 => Some(PacketLoss::t38(loss, burst, self.redundancy)),
            Transport::G711 => Some(PacketLoss::g711(loss, burst, self.concealment)),
        }
    }

    /// Returns the keys that are set but have no effect under this transport, each with the
    /// transport that it needs.
    fn ineffective_keys(&self) -> impl Iterator<Item = (&'static str, &'static str)> {
        let is_circuit = self.transport == Transport::Circuit;
        let keys = [
            ("packet-loss", self.packet_loss > 0.0 && is_circuit, "\"t38\" or \"g711\""),
            ("redundancy", self.redundancy > 0 && self.transport != Transport::T38, "\"t38\""),
            (
                "concealment",
                self.concealment != Concealment::Repeat && self.transport != Transport::G711,
                "\"g711\"",
            ),
        ];
        keys.into_iter().filter(|key| key.1).map(|(key, _, transport)| (key, transport))
    }
}

impl Scenario {
    fn trunk_ids(&self) -> impl Iterator<Item = TrunkId> + use<> {
        (0..self.trunks.len()).map(TrunkId::from)
    }

    /// Returns the errors of `trunk`, if it has any.
    pub(crate) fn trunk_errors(&self, trunk: TrunkId) -> Option<TrunkErrors> {
        let quality = &self.trunks[trunk.index()].quality;
        let errors = TrunkErrors {
            fails_before_page: quality.fails_before_page,
            fails_in_page: quality.fails_in_page,
            extra_time_per_page: quality.extra_time_per_page,
            loss: quality.loss(),
        };
        (errors != TrunkErrors::default()).then_some(errors)
    }

    pub(crate) fn call_limits(&self, trunk: TrunkId) -> &CallLimits {
        &self.trunks[trunk.index()].call_limits
    }

    /// Returns the trunks whose errors or time limit drop every call with a remote fax machine.
    pub(crate) fn faxless_trunks(&self) -> Vec<TrunkId> {
        self.trunk_ids().filter(|&trunk| self.drops_every_call(trunk)).collect()
    }

    fn drops_every_call(&self, trunk: TrunkId) -> bool {
        let errors = self.trunk_errors(trunk).unwrap_or_default();
        let mut success_rate = (1.0 - errors.fails_before_page) * (1.0 - errors.fails_in_page);
        if let Some(loss) = errors.loss {
            let [with_ecm, without_ecm] = [true, false].map(|has_ecm| {
                let call = loss.in_call(TYPICAL_RATE, has_ecm);
                (1.0 - call.fails_before_page()) * (1.0 - call.fails_in_page(TYPICAL_PAGE))
            });
            success_rate *= with_ecm.max(without_ecm);
        }
        let limit = self.call_limits(trunk).max_call_time;
        // A given holding time can be shorter than any real call.
        let cuts_every_call = limit
            .is_some_and(|limit| limit <= TOO_SHORT_FOR_A_PAGE + errors.extra_time_per_page)
            && self.traffic.iter().all(|traffic| traffic.mix().is_some())
            && self.documents.iter().all(|document| document.holding_time.is_none());
        cuts_every_call || success_rate < MIN_SUCCESS_RATE
    }

    /// Returns about how long an answered call lasts on the first trunk that drops them all.
    pub(crate) fn time_to_certain_drop(&self) -> Span {
        let Some(&trunk) = self.faxless_trunks().first() else { return Span::ZERO };
        let errors = self.trunk_errors(trunk).unwrap_or_default();
        let time = match errors.loss {
            _ if errors.fails_before_page > 0.5 => {
                Span::from_nanos(TOO_SHORT_FOR_A_PAGE.as_nanos() / 2)
            }
            Some(loss) => loss.in_call(TYPICAL_RATE, true).time_to_drop_before_page(),
            None => {
                TOO_SHORT_FOR_A_PAGE + TYPICAL_RATE.time_for(Bytes::new(TYPICAL_PAGE.get() / 2))
            }
        };
        self.call_limits(trunk).max_call_time.map_or(time, |limit| limit.min(time))
    }

    /// Returns whether any trunk drops calls or makes them longer.
    pub(crate) fn has_trunk_errors(&self) -> bool {
        self.trunk_ids().any(|trunk| {
            self.trunk_errors(trunk).is_some() || self.call_limits(trunk).max_call_time.is_some()
        })
    }

    /// Returns the `--set` options that give `trunk` T.38 with enough redundancy, if its packet loss
    /// drops a noticeable share of the calls and they would at least halve that.
    pub(crate) fn redundancy_options(&self, trunk: TrunkId) -> Option<Vec<String>> {
        let quality = &self.trunks[trunk.index()].quality;
        let drop_rate = |loss: PacketLoss| {
            let call = loss.in_call(TYPICAL_RATE, true);
            1.0 - (1.0 - call.fails_before_page()) * (1.0 - call.fails_in_page(TYPICAL_PAGE))
        };
        let current = drop_rate(quality.loss()?);
        let redundancy = MAX_MEASURED_REDUNDANCY;
        let improved =
            drop_rate(PacketLoss::t38(quality.packet_loss, quality.loss_burst, redundancy));
        let name = &self.trunks[trunk.index()].name;
        let transport =
            (quality.transport != Transport::T38).then(|| format!("{name}.transport=t38"));
        let options = transport.into_iter().chain([format!("{name}.redundancy={redundancy}")]);
        (current >= NOTICEABLE_RATE && improved * 2.0 <= current).then(|| options.collect())
    }

    /// Returns the limits of the loss model, if the results of any of `variations` depend on it.
    pub(crate) fn loss_caveats(variations: &[&Self]) -> Vec<String> {
        let losses = |scenario: &Self| {
            let losses =
                scenario.trunk_ids().filter_map(|trunk| scenario.trunk_errors(trunk)?.loss);
            losses.collect::<Vec<_>>()
        };
        let can_damage = |scenario: &Self| {
            let lacks_ecm = scenario.servers.iter().any(|it| !it.ecm)
                || scenario.facsimiles.iter().any(|it| !it.ecm);
            let damage =
                |loss: &PacketLoss| loss.in_call(TYPICAL_RATE, false).damages_page(TYPICAL_PAGE);
            lacks_ecm && losses(scenario).iter().any(|loss| damage(loss) >= NOTICEABLE_RATE)
        };
        let conditions = [
            (variations.iter().any(|it| !losses(it).is_empty()), LOSS_CAVEAT),
            (variations.iter().any(|it| it.notes.has_unmeasured_loss()), RANGE_CAVEAT),
            (variations.iter().any(|it| can_damage(it)), DAMAGE_CAVEAT),
        ];
        conditions.into_iter().filter(|it| it.0).map(|it| it.1.to_owned()).collect()
    }

    /// Returns the sentences about trunks that should accompany the scenario's results.
    pub(in crate::scenario) fn trunk_caveats(&self) -> Vec<String> {
        let mut caveats = Self::loss_caveats(&[self]);
        for (trunk, spec) in self.trunk_ids().zip(&self.trunks) {
            if let Some(options) = self.redundancy_options(trunk) {
                caveats.push(format!(
                    "Packet loss on trunk {} drops and lengthens calls. T.38 with redundancy avoids \
                     most of that: try `{}`.",
                    spec.name,
                    options.join("` and `")
                ));
            }
            if self.limits_call_rate(trunk) {
                caveats.push(format!(
                    "Trunk {} limits the rate of new calls. A call over that limit counts as one \
                     that found no channel, but more channels do not help it.",
                    spec.name
                ));
            }
        }
        caveats
    }

    /// Removes the trunks' limits on the number of calls, but keeps their effect on each call.
    pub(crate) fn remove_trunk_capacity_limits(&mut self) {
        // More than the lines of any site, and small enough to be added up.
        const AMPLE_CHANNELS: u32 = 1 << 24;
        // If no trunk is ever full, every call takes its server's first trunk, unless keys route it.
        let servers = (0..self.servers.len()).map(ServerId::from);
        let first_trunks: Vec<_> = servers.filter_map(|server| self.trunk_of(server)).collect();
        let has_routing = self.has_call_path_keys();
        for (index, trunk) in self.trunks.iter_mut().enumerate() {
            let spec = &mut trunk.spec;
            spec.channels =
                if has_routing || first_trunks.contains(&index) { AMPLE_CHANNELS } else { 1 };
            (spec.incoming_only, spec.outgoing_only) = (0, 0);
            spec.other_traffic.clear();
        }
        for trunk in self.trunk_ids() {
            self.remove_call_rate_limit(trunk);
        }
    }

    pub(crate) fn limits_call_rate(&self, trunk: TrunkId) -> bool {
        let limits = self.call_limits(trunk);
        limits.max_calls_per_second.or(limits.max_calls_per_minute).is_some()
    }

    pub(crate) fn remove_call_rate_limit(&mut self, trunk: TrunkId) {
        let limits = &mut self.trunks[trunk.index()].spec.call_limits;
        limits.max_calls_per_second = None;
        limits.max_calls_per_minute = None;
    }

    /// Lets `trunk` neither drop nor lengthen any call.
    pub(crate) fn remove_trunk_errors(&mut self, trunk: TrunkId) {
        let spec = &mut self.trunks[trunk.index()].spec;
        spec.quality.fails_before_page = 0.0;
        spec.quality.fails_in_page = 0.0;
        spec.quality.packet_loss = 0.0;
        spec.quality.extra_time_per_page = Span::ZERO;
        spec.call_limits.max_call_time = None;
    }

    /// Returns a rate of the calls on `trunk` at which packet loss was not measured, if there is one.
    fn unmeasured_rate(&self, trunk: TrunkId) -> Option<&'static str> {
        let servers = (0..self.servers.len()).map(ServerId::from);
        let servers: Vec<_> =
            servers.filter(|&it| self.trunks_of(it).any(|it| it == trunk)).collect();
        let uses_v34 = self.trunk_carries_v34(trunk)
            && servers.iter().any(|&it| self.server_v34(it).is_some())
            && (0..self.facsimiles.len()).any(|it| self.facsimile_v34(it.into()).is_some());
        let own_modems = servers.iter().map(|it| self.servers[it.index()].modem);
        let retry_modems = servers.iter().filter_map(|&it| self.behaviour_of(it).retry_modem);
        let mut modems =
            own_modems.chain(retry_modems).chain(self.facsimiles.iter().map(|it| it.modem));
        if uses_v34 {
            Some("with V.34")
        } else {
            modems.any(|it| it > SLOWEST_MEASURED_MODEM).then_some("below 9600 bit/s")
        }
    }
}

/// The warnings about the trunks of one scenario.
#[derive(Clone, Debug, Default)]
pub(in crate::scenario) struct TrunkWarnings {
    /// Values outside the range in which the loss model was measured.
    pub(in crate::scenario) unmeasured: Vec<ScenarioError>,
    /// Keys that have no effect, each with the name of its trunk.
    pub(in crate::scenario) ineffective: Vec<(String, ScenarioError)>,
    /// The transport of each trunk.
    transports: Vec<(String, Transport)>,
}

impl TrunkWarnings {
    pub(in crate::scenario) fn collect(scenario: &Scenario, reader: &ScenarioReader) -> Self {
        let mut warnings = Self::default();
        for (name, table) in named_tables(reader.root, EntityKind::Trunk) {
            let Some(trunk) = scenario.trunks.iter().position(|it| it.name == name) else {
                continue;
            };
            let quality = &scenario.trunks[trunk].quality;
            warnings.transports.push((name.to_owned(), quality.transport));
            for (key, transport) in quality.ineffective_keys() {
                let message = format!("`{key}` has no effect unless `transport` is {transport}");
                let warning = reader.error_at_keys(table, &[key], &message);
                warnings.ineffective.push((name.to_owned(), warning));
            }
            if quality.loss().is_some() {
                let rate = scenario.unmeasured_rate(trunk.into());
                warnings.unmeasured.extend(unmeasured_values(quality, rate, table, reader));
            }
        }
        warnings
    }

    /// Returns whether `other` gives the trunk `name` another transport, as a study may on purpose.
    pub(in crate::scenario) fn varies_transport(&self, other: &Self, name: &str) -> bool {
        let transport = |it: &Self| it.transports.iter().find(|it| it.0 == name).map(|it| it.1);
        transport(self) != transport(other)
    }
}

fn unmeasured_values(
    quality: &TrunkQuality,
    unmeasured_rate: Option<&str>,
    table: &Table,
    reader: &ScenarioReader,
) -> Vec<ScenarioError> {
    let is_t38 = quality.transport == Transport::T38;
    let conditions = [
        ("packet-loss", (quality.packet_loss > MAX_MEASURED_LOSS).then_some("above 5 %")),
        ("packet-loss", unmeasured_rate),
        (
            "redundancy",
            (is_t38 && quality.redundancy > MAX_MEASURED_REDUNDANCY)
                .then_some("with a redundancy above 3"),
        ),
        (
            "loss-burst",
            (quality.loss_burst > Some(MAX_MEASURED_BURST)).then_some("in bursts of over 120 ms"),
        ),
    ];
    let mut warnings = Vec::new();
    for (key, condition) in conditions {
        let Some(condition) = condition else { continue };
        let message =
            format!("packet loss was not measured {condition}, so its effect is extrapolated");
        warnings.push(reader.error_at_keys(table, &[key], &message));
    }
    warnings
}
