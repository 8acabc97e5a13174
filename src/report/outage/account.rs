//! Words the accounts of a run's outages, for the terminal and the page.

use super::duration;
use crate::base::units::{Span, Time};
use crate::base::words::{by_count, format_thousands, join_truncated, pluralise};
use crate::record::Record;
use crate::record::events::Direction;
use crate::record::outage_account::{
    FaxGroup, OutageAccount, OutageTime, OutageTotals, ServerCounts, worst_first,
};
use crate::report::format;
use crate::report::model::{INDENT, Table};

/// The most accounts that `--all` and the page show.
pub(crate) const MAX_ACCOUNTS: usize = 10;
/// The most servers that a row names.
const MAX_SERVERS: usize = 3;
const HEADINGS: [&str; 6] =
    ["", "faxes", "delivered", "undelivered", "last at", "sent or received by"];
const DAY_SECONDS: u64 = 86_400;

/// A line of an account.
struct Row {
    label: &'static str,
    text: String,
}

/// The account of one outage, in words.
pub(crate) struct AccountText<'a> {
    account: &'a OutageAccount,
    record: &'a Record,
    /// The outages that are summed up below this one.
    others: Vec<&'a OutageAccount>,
}

impl<'a> AccountText<'a> {
    /// Returns the accounts of the worst outages, at most `limit`. The last one sums up the rest.
    pub(crate) fn of_worst(record: &'a Record, limit: usize) -> Vec<Self> {
        let mut accounts = worst_first(&record.outage_accounts);
        let others = accounts.split_off(limit.min(accounts.len()));
        let mut texts: Vec<_> = accounts
            .into_iter()
            .map(|account| Self { account, record, others: Vec::new() })
            .collect();
        if let Some(last) = texts.last_mut() {
            last.others = others;
        }
        texts
    }

    pub(crate) fn to_table(&self) -> Table {
        self.table_of(self.rows())
    }

    /// Like [`Self::to_table`], with the notice, and a table of any groups of faxes.
    pub(crate) fn to_full_tables(&self) -> Vec<Table> {
        let mut tables =
            vec![self.table_of(self.notice().into_iter().chain(self.rows()).collect())];
        let mut groups = Table { text_columns: vec![HEADINGS.len() - 1], ..Table::new(HEADINGS) };
        for row in self.groups() {
            groups.push(row);
        }
        tables.extend((groups.row_count() > 0).then_some(groups));
        tables
    }

    fn table_of(&self, rows: Vec<Row>) -> Table {
        let mut table = Table::of_facts(super::describe(self.account, self.record.start));
        for Row { label, text } in rows {
            table.push_fact(&format!("{INDENT}{label}"), text);
        }
        table.notes = self.remarks();
        table
    }

    /// Formats the time of day, or else the time since the start, as hours and minutes and then its seconds and
    /// its day. The day is empty for that of the failure.
    fn clock(&self, at: Time) -> [String; 3] {
        let offset = self.record.start.unwrap_or(Span::ZERO);
        let seconds = (at + offset).as_secs_f64().round() as u64;
        let failure = (self.account.down_at + offset).as_secs_f64() as u64;
        let day = match (seconds / DAY_SECONDS).saturating_sub(failure / DAY_SECONDS) {
            0 => String::new(),
            days => format!("+{days}d"),
        };
        let minutes = format!("{:02}:{:02}", seconds % DAY_SECONDS / 3_600, seconds / 60 % 60);
        [minutes, format!(":{:02}", seconds % 60), day]
    }

    fn rows(&self) -> Vec<Row> {
        let account = self.account;
        let mut rows = if account.began_before_run {
            vec![Row { label: "times", text: "none, as it began before the run".to_owned() }]
        } else {
            vec![
                Row { label: "service back", text: self.service() },
                Row { label: "backlog gone", text: self.backlog() },
            ]
        };
        if self.record.servers.len() > 1 {
            rows.push(Row { label: "sent by peers", text: self.sent_by_peers() });
        }
        rows.push(Row { label: "delayed", text: self.delayed() });
        rows.push(Row { label: "late", text: format_thousands(account.late) });
        let mut undelivered = format_thousands(account.undelivered);
        let lost = account.total(|tally| tally.lost);
        if lost > 0 {
            undelivered = format!("{undelivered}, of which {} lost", format_thousands(lost));
        }
        rows.push(Row { label: "undelivered", text: undelivered });
        if account.duplicated() > 0 {
            rows.push(Row { label: "duplicated", text: format_thousands(account.duplicated()) });
        }
        rows
    }

    fn notice(&self) -> Option<Row> {
        let account = self.account;
        let text = match &account.notice {
            _ if account.began_before_run => return None,
            Some(notice) => {
                format!("after {}, by {}", duration(notice.at.since(account.down_at)), notice.by)
            }
            None if account.is_server_failure() => "by no peer or load balancer".to_owned(),
            None => return None,
        };
        Some(Row { label: "noticed", text })
    }

    fn service(&self) -> String {
        let account = self.account;
        let at = account.all_service_back_at();
        let mut text = match at {
            Some(at) if at == account.down_at => return "at once".to_owned(),
            Some(at) => {
                format!(
                    "after {}{}",
                    duration(at.since(account.down_at)),
                    self.reason_for_return(at)
                )
            }
            None => "never".to_owned(),
        };
        for (direction, back_at) in Direction::ALL.into_iter().zip(account.service_back_at) {
            let is_used = self.record.service.downtime[direction as usize].is_some();
            if let Some(back_at) = back_at
                && Some(back_at) != at
                && is_used
            {
                let name = direction.name();
                let interruption = match back_at.since(account.down_at) {
                    Span::ZERO => "at once".to_owned(),
                    after => format!("after {}", duration(after)),
                };
                text = format!("{text}; {name} {interruption}");
            }
        }
        text
    }

    /// Says why service was back `at` that time, after a comma, if an event shows that.
    fn reason_for_return(&self, at: Time) -> String {
        let account = self.account;
        match (account.up_at, account.standby, &account.notice) {
            (Some(up_at), ..) if at == up_at => ", with the repair".to_owned(),
            (Some(up_at), ..) if at > up_at => {
                format!(", {} after the repair", duration(at.since(up_at)))
            }
            (_, Some(standby), _) => format!(", as {} took over", self.record.server_name(standby)),
            (.., Some(notice)) if notice.at == at => format!(", when {} noticed", notice.by),
            _ if self.record.outage_accounts.iter().any(|other| other.up_at == Some(at)) => {
                ", with another repair".to_owned()
            }
            _ => String::new(),
        }
    }

    fn backlog(&self) -> String {
        let account = self.account;
        match (account.backlog_gone_after, account.backlog_gone_at()) {
            (OutageTime::Never, _) => "never".to_owned(),
            (OutageTime::Undefined, _) | (_, None) => "no time, as there is no repair".to_owned(),
            (OutageTime::Exact(after), _) if after < Span::from_secs(1) => {
                "by the repair".to_owned()
            }
            (OutageTime::Exact(after), Some(at)) => {
                // From an hour, the duration is rounded to minutes, and the clock must follow it.
                let seconds = after.as_secs_f64();
                let shown =
                    if seconds < 3_600.0 { seconds } else { (seconds / 60.0).round() * 60.0 };
                let at =
                    account.up_at.map_or(at, |up_at| up_at + Span::from_secs(shown.round() as u64));
                let [minutes, _, day] = self.clock(at);
                format!("{} after the repair, at {minutes}{day}", duration(after))
            }
            (OutageTime::AtLeast(after), _) => {
                format!("at least {} after the repair; the run ended first", duration(after))
            }
        }
    }

    fn sent_by_peers(&self) -> String {
        let peers = &self.account.sent_by_peers;
        let faxes = pluralise(peers.total(), "fax", "faxes");
        match peers.0[..] {
            [] => "0".to_owned(),
            [(peer, 1)] => format!("{faxes}, by {}", self.record.server_name(peer)),
            [(peer, _)] => format!("{faxes}, all by {}", self.record.server_name(peer)),
            _ => format!("{faxes}: {}", self.list_servers(peers)),
        }
    }

    fn delayed(&self) -> String {
        let account = self.account;
        let delayed = match account.delayed {
            0 => "0".to_owned(),
            1 => format!("1 fax, by {}", duration(account.longest_delay)),
            count => {
                // The longest of many delays is no precise figure.
                let seconds = account.longest_delay.as_secs_f64();
                let longest =
                    if seconds < 600.0 { seconds } else { (seconds / 60.0).round() * 60.0 };
                format!(
                    "{} faxes, by up to {}",
                    format_thousands(count),
                    format::short_span(longest)
                )
            }
        };
        let mut details = Vec::new();
        let dropped = account.faxes_in(FaxGroup::InCall);
        details.extend((dropped > 0).then(|| pluralise(dropped, "call dropped", "calls dropped")));
        let unread = account.faxes_in(FaxGroup::Unread);
        details.extend((unread > 0).then(|| format_thousands(unread) + " unreadable"));
        if details.is_empty() { delayed } else { format!("{delayed}; {}", details.join(", ")) }
    }

    fn groups(&self) -> Vec<Vec<String>> {
        let mut rows = Vec::new();
        for (group, tally) in self.account.groups.iter().filter(|(_, tally)| tally.faxes > 0) {
            let mut row = vec![group_label(*group).to_owned()];
            row.extend([tally.faxes, tally.delivered, tally.undelivered].map(format_thousands));
            row.push(tally.last_at.map_or_default(|at| self.clock(at).concat()));
            row.push(self.list_servers(&tally.by_server));
            rows.push(row);
        }
        rows
    }

    fn list_servers(&self, servers: &ServerCounts) -> String {
        let mut counts = Vec::new();
        for &(server, count) in &servers.0 {
            let name = self.record.server_name(server);
            counts.push(format!("{name} {}", format_thousands(count)));
        }
        if counts.len() > MAX_SERVERS {
            join_truncated(counts, MAX_SERVERS - 1)
        } else {
            counts.join(", ")
        }
    }

    /// Returns the sentences below the rows.
    fn remarks(&self) -> Vec<String> {
        let mut lacked_second_copy = 0;
        for finding in &self.record.findings.outages {
            if self.account.failed.components.contains(&finding.component) {
                lacked_second_copy += finding.lacked_second_copy;
            }
        }
        let mut sentences = Vec::new();
        if lacked_second_copy > 0 {
            let faxes = pluralise(lacked_second_copy, "fax", "faxes");
            sentences.push(format!(
                "No server could store a second copy of {faxes} in time (`copies`)."
            ));
        }
        sentences.extend(sum_up(&self.others));
        sentences
    }
}

const fn group_label(group: FaxGroup) -> &'static str {
    match group {
        FaxGroup::Waiting => "waiting at the failure",
        FaxGroup::InCall => "in a call",
        FaxGroup::AtPeer => "already at a peer",
        FaxGroup::Unread => "received, but unread",
        FaxGroup::Redialling => "caller redialling",
        FaxGroup::DuringOutgoing => "outgoing during it",
        FaxGroup::DuringIncoming => "incoming during it",
        FaxGroup::Others => "others that it held up",
    }
}

/// Sums up the `accounts` that are not shown.
fn sum_up(accounts: &[&OutageAccount]) -> Option<String> {
    if accounts.is_empty() {
        return None;
    }
    let mut totals = OutageTotals::default();
    for account in accounts {
        totals.add(account);
    }
    let outages = pluralise(accounts.len() as u64, "other outage", "other outages");
    let [delayed, late, undelivered] =
        [totals.delayed, totals.late, totals.undelivered].map(format_thousands);
    let mut text = format!("{outages}: {delayed} delayed, {late} late, {undelivered} undelivered");
    let preposition = by_count(accounts.len(), "after", "within");
    for (event, time) in
        [("service back", totals.service_back_after), ("backlog gone", totals.backlog_gone_after)]
    {
        let phrase = match time {
            OutageTime::Undefined | OutageTime::Exact(Span::ZERO) => continue,
            // The note should fit one line, and the details have every backlog.
            OutageTime::Exact(_) if event == "backlog gone" => continue,
            OutageTime::Exact(span) => format!("{preposition} {}", duration(span)),
            OutageTime::AtLeast(span) => format!("after at least {}", duration(span)),
            OutageTime::Never => "never".to_owned(),
        };
        text = format!("{text}; {event} {phrase}");
    }
    Some(text + ".")
}
