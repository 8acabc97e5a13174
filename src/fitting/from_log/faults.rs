//! Names the outages of a log, and writes them into its model as faults that are switched off.

use std::cmp::Reverse;

use super::model::{REMOTE_NAME, TRUNK_NAME};
use super::notes::MAX_NAMED;
use super::outages::{Outage, Scope, Symptom};
use super::{MINUTE, SiteLog};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::words::{format_count, join_truncated};
use crate::scenario::ScenarioWriter;
use crate::scenario::call_logs::{Call, CallOutcome, Direction, unqualified_modem};

/// Whether a sentence may name modems. Their names can be telephone numbers, so a model has none.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ModemNames {
    Shown,
    Hidden,
}

impl SiteLog {
    /// Writes a fault for each outage. `servers` are the names of the servers in the model.
    pub(super) fn write_faults(&self, servers: &[String], writer: &mut ScenarioWriter) {
        for (name, outage) in self.named_faults() {
            let description = self.describe_outage(outage, ModemNames::Hidden);
            writer.comment(&format!(
                "{description} The log does not show the cause, so check `part`: faxes wait while a \
                 server or its modem is down, but use up their attempts on a trunk that hangs or at \
                 numbers that are down. To study this outage, add `--set {name}.active=true` to a command."
            ));
            writer.array_table("faults").key("name", name).key("active", false);
            self.write_failed_part(outage, servers, writer);
            let minutes = outage.duration().as_nanos().div_ceil(MINUTE.as_nanos()).max(1);
            writer.key("at", outage.period.start.format("%a %H:%M"));
            writer.key("repair-after", format!("{minutes} min"));
        }
    }

    /// Writes the part whose failure has the effect that the log shows.
    fn write_failed_part(&self, outage: &Outage, servers: &[String], writer: &mut ScenarioWriter) {
        let is_at_server = servers.len() > 1
            || outage.symptom == Symptom::Failures(Direction::Incoming)
            || self.failed_calls(outage).all(|call| call.outcome == CallOutcome::Locked);
        match outage.scope {
            Scope::Modem(server, _) => writer.key("part", format!("{}.line", servers[server])),
            Scope::Server(server) if outage.symptom == Symptom::Silence => {
                writer.key("part", servers[server].as_str())
            }
            Scope::Server(server) if is_at_server => {
                writer.key("part", format!("{}.modem", servers[server]))
            }
            _ if self.has_trunk() => writer.key("part", TRUNK_NAME).key("hangs", true),
            _ => writer.key_with_note("part", REMOTE_NAME, "no call gets through to any number"),
        };
    }

    /// Returns the longest outages in the order of their starts, each with the name of its fault. A
    /// modem that never worked is none, because the model lacks its line.
    fn named_faults(&self) -> Vec<(String, &Outage)> {
        let mut outages: Vec<_> = self.outages.list.iter().collect();
        outages.retain(|outage| !self.is_dead_modem(outage));
        outages.stable_sort_by_key(|outage| Reverse(outage.duration()));
        outages.truncate(MAX_NAMED);
        outages.stable_sort_by_key(|outage| outage.period.start);
        if let [outage] = outages[..] {
            return vec![("outage".to_owned(), outage)];
        }
        (1..).map(|number| format!("outage{number}")).zip(outages).collect()
    }

    /// Names the site's own failures, which the model leaves out.
    pub(crate) fn outage_notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        let faults = self.named_faults();
        for (name, outage) in &faults {
            notes.push(format!(
                "{} The model leaves this outage out; `--set {name}.active=true` adds it to a run.",
                self.describe_outage(outage, ModemNames::Shown)
            ));
        }
        let mut shorter_outages = Vec::new();
        for outage in &self.outages.list {
            if self.is_dead_modem(outage) {
                notes.push(format!(
                    "{} It never worked, so the model has no line for it.",
                    self.describe_outage(outage, ModemNames::Shown)
                ));
            } else if !faults.iter().any(|(_, named)| *named == outage) {
                shorter_outages.push(outage.period.start.format_to_minute());
            }
        }
        if !shorter_outages.is_empty() {
            let starts = join_truncated(shorter_outages, MAX_NAMED);
            notes.push(format!("The model also leaves out shorter outages, from {starts}."));
        }
        notes.extend(self.local_failure_note(CallOutcome::Locked, "found their modem locked"));
        notes.extend(self.local_failure_note(
            CallOutcome::ModemFailure,
            "failed in the site's own modem or line",
        ));
        notes
    }

    /// Names the attempts with `outcome` that are not part of an outage. `predicate` says what
    /// happened to them.
    fn local_failure_note(&self, outcome: CallOutcome, predicate: &str) -> Option<String> {
        let mut by_modem = CompactMap::<Scope, Vec<&Call>>::new();
        for call in &self.log.calls {
            if call.outcome == outcome && !self.outages.has_failed(call) {
                let modem = Scope::Modem(self.servers.index_of(call), call.modem);
                by_modem.entry(modem).or_default().push(call);
            }
        }
        let mut items = Vec::new();
        for (modem, calls) in by_modem {
            let first = calls[0].start.format_to_minute();
            let dates = match &calls[1..] {
                [] => format!("at {first}"),
                [.., last] => format!("from {first} to {}", last.start.format_to_minute()),
            };
            let modem = self.describe_scope(modem, ModemNames::Shown);
            items.push(format!("{} on {modem} {dates}", calls.len()));
        }
        if items.is_empty() {
            return None;
        }
        let list = join_truncated(items, MAX_NAMED);
        Some(format!("The model leaves out attempts that {predicate}: {list}."))
    }

    fn describe_outage(&self, outage: &Outage, names: ModemNames) -> String {
        let from = outage.period.start;
        let until = outage.period.end;
        let is_one_day = from.format_day() == until.format_day();
        let until = if is_one_day { until.format("%H:%M") } else { until.format_to_minute() };
        let equipment = self.describe_scope(outage.scope, names);
        let is_locked = self.failed_calls(outage).all(|call| call.outcome == CallOutcome::Locked);
        let attempts = format_count(outage.calls.len(), "attempt");
        let event = match outage.symptom {
            Symptom::Silence => format!("{equipment} logged no call at all, unlike on other days"),
            _ if is_locked => format!("every attempt found {equipment} locked ({attempts})"),
            Symptom::Failures(Direction::Outgoing) => {
                format!("every outgoing call of {equipment} failed ({attempts})")
            }
            Symptom::Failures(Direction::Incoming) => {
                format!("every incoming call of {equipment} failed ({attempts})")
            }
        };
        format!("From {} to {until}, {event}.", from.format_to_minute())
    }

    fn describe_scope(&self, scope: Scope, names: ModemNames) -> String {
        let has_one_server = self.servers.names.len() == 1;
        match scope {
            Scope::Server(server) if !has_one_server => format!("server {}", server + 1),
            Scope::Site | Scope::Server(_) => "the site".to_owned(),
            Scope::Modem(server, modem) => {
                let name = unqualified_modem(self.log.resolve(modem));
                let modem = if names == ModemNames::Shown && !name.is_empty() {
                    format!("modem `{}`", name.escape_debug())
                } else {
                    "one modem".to_owned()
                };
                if has_one_server { modem } else { format!("{modem} of server {}", server + 1) }
            }
        }
    }

    fn failed_calls<'s>(&'s self, outage: &'s Outage) -> impl Iterator<Item = &'s Call> {
        outage.calls.iter().map(|index| &self.log.calls[*index])
    }
}
