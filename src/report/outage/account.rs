//! Words the accounts of a run's outages, for the terminal and the page.

use maud::{Html, html};

use super::duration;
use crate::base::units::{Span, Time};
use crate::base::words::{by_count, format_thousands, join_truncated, join_with_and, pluralise};
use crate::record::Record;
use crate::record::events::Direction;
use crate::record::outage_account::{
    FaxGroup, GroupTally, OutageAccount, OutageTotals, worst_first,
};
use crate::record::service::is_unrecovered;
use crate::report::page::{numeric_table, prose};
use crate::report::screen::Table;
use crate::report::{format, observations};

/// The most accounts that `--all` and the page show.
pub(crate) const MAX_ACCOUNTS: usize = 10;
/// The most servers that a row names.
const MAX_SERVERS: usize = 3;
const HEADINGS: [&str; 6] = ["", "faxes", "delivered", "not", "last at", "sent or received by"];
const NOT_BY_THE_END: &str = "not by the end of the run";

/// A line on the course of an outage.
struct Milestone {
    label: &'static str,
    at: Option<Time>,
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
        let mut table = Table::new(HEADINGS);
        table.remark_column = Some(HEADINGS.len() - 1);
        let mut lines = vec![self.title()];
        for Milestone { label, at, text } in self.milestones() {
            let clock = at.map_or_default(|at| self.clock(at) + "  ");
            lines.push(format!("  {label:12}  {clock}{text}"));
        }
        for row in self.rows() {
            table.push(row);
        }
        if self.account.groups.is_empty() {
            lines.push(self.remarks());
        } else {
            table.note = self.remarks();
        }
        table.caption = lines.join("\n");
        table
    }

    /// Renders the account without its [title](Self::title).
    pub(crate) fn to_html(&self) -> Html {
        html! { div.account {
            dl { @for Milestone { label, at, text } in self.milestones() {
                dt { (label) }
                dd { @if let Some(at) = at { (self.clock(at)) ", " } (text) }
            } }
            @if !self.account.groups.is_empty() { (numeric_table(&HEADINGS, self.rows())) }
            p { (prose(&self.remarks())) }
        } }
    }

    pub(crate) fn title(&self) -> String {
        let domain = observations::failed_domain(&self.account.component, &self.record.findings);
        let company = domain.map_or_default(|domain| format!(", with the rest of {domain}"));
        format!("{}{company}.", super::describe(self.account, self.record.start))
    }

    /// Formats the time of day, or else the time since the start. Another day than that of the failure is marked.
    fn clock(&self, at: Time) -> String {
        const DAY: u64 = 86_400;
        let offset = self.record.start.unwrap_or(Span::ZERO);
        let [seconds, failed] =
            [at, self.account.down_at].map(|time| (time + offset).as_secs_f64() as u64);
        let clock =
            format!("{:02}:{:02}:{:02}", seconds % DAY / 3_600, seconds / 60 % 60, seconds % 60);
        match (seconds / DAY).saturating_sub(failed / DAY) {
            0 => clock,
            days => format!("{clock}+{days}d"),
        }
    }

    fn milestones(&self) -> Vec<Milestone> {
        let account = self.account;
        if !account.is_notable() {
            return Vec::new();
        }
        let mut milestones = Vec::from_iter(self.notice());
        milestones.push(self.service());
        let text = match account.backlog_gone_after() {
            Some(Span::ZERO) => "by the repair".to_owned(),
            Some(after) => format!("{} after the repair", duration(after)),
            None if account.up_at.is_none() => return milestones,
            None => NOT_BY_THE_END.to_owned(),
        };
        milestones.push(Milestone { label: "backlog gone", at: account.backlog_gone_at, text });
        milestones
    }

    fn notice(&self) -> Option<Milestone> {
        let account = self.account;
        let Some(notice) = &account.notice else {
            return account.is_server_failure().then(|| Milestone {
                label: "noticed",
                at: None,
                text: "by no peer or load balancer".to_owned(),
            });
        };
        let text =
            format!("after {}, by {}", duration(notice.at.since(account.down_at)), notice.by);
        Some(Milestone { label: "noticed", at: Some(notice.at), text })
    }

    fn service(&self) -> Milestone {
        let account = self.account;
        let at = account.all_service_back_at();
        if at == Some(account.down_at) {
            return Milestone { label: "service", at: None, text: "not interrupted".to_owned() };
        }
        let mut text = match at {
            Some(at) => format!(
                "after {}, {}",
                duration(at.since(account.down_at)),
                self.describe_return(at)
            ),
            None => NOT_BY_THE_END.to_owned(),
        };
        for (direction, back_at) in Direction::ALL.into_iter().zip(account.service_back_at) {
            let is_used = self.record.service.downtime[direction as usize].is_some();
            if let Some(back_at) = back_at
                && Some(back_at) != at
                && is_used
            {
                let name = direction.name();
                let interruption = match back_at.since(account.down_at) {
                    Span::ZERO => "not interrupted".to_owned(),
                    after => format!("after {}", duration(after)),
                };
                text = format!("{text}; {name} {interruption}");
            }
        }
        Milestone { label: "service back", at, text }
    }

    /// Says why service was back `at` that time.
    fn describe_return(&self, at: Time) -> String {
        let account = self.account;
        match (account.up_at, account.standby) {
            (Some(up_at), _) if at == up_at => "with the repair".to_owned(),
            (Some(up_at), _) if at > up_at => {
                format!("{} after the repair", duration(at.since(up_at)))
            }
            (_, Some(standby)) => format!("as {} took over", self.record.server_name(standby)),
            _ if self.record.outage_accounts.iter().any(|other| other.up_at == Some(at)) => {
                "with another repair".to_owned()
            }
            _ if account.component.part.server().is_some() => {
                "as the traffic moved to peers".to_owned()
            }
            _ => "as the traffic took other routes".to_owned(),
        }
    }

    fn rows(&self) -> Vec<Vec<String>> {
        let mut rows = Vec::new();
        for (group, tally) in &self.account.groups {
            let mut row = vec![group_label(*group).to_owned()];
            row.extend([tally.faxes, tally.delivered, tally.undelivered].map(format_thousands));
            row.push(tally.last_at.map_or_default(|at| self.clock(at)));
            row.push(self.list_servers(tally));
            rows.push(row);
        }
        rows
    }

    fn list_servers(&self, tally: &GroupTally) -> String {
        let mut counts = Vec::new();
        for &(server, count) in &tally.by_server {
            let name = self.record.server_name(server);
            counts.push(format!("{name} {}", format_thousands(count)));
        }
        if counts.len() > MAX_SERVERS {
            join_truncated(counts, MAX_SERVERS - 1)
        } else {
            counts.join(", ")
        }
    }

    /// Returns the sentences below the table.
    fn remarks(&self) -> String {
        let account = self.account;
        let mut sentences = Vec::new();
        if account.groups.is_empty() {
            sentences.push("It met no fax.".to_owned());
        } else {
            sentences.push(describe_harm(account));
        }
        let mut findings = self.record.findings.outages.iter();
        if let Some(finding) = findings.find(|finding| finding.component == account.component)
            && finding.lacked_second_copy > 0
        {
            let faxes = pluralise(finding.lacked_second_copy, "fax", "faxes");
            sentences.push(format!(
                "No server could store a second copy of {faxes} in time (`copies`)."
            ));
        }
        sentences.extend(sum_up(&self.others));
        sentences.join(" ")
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
    }
}

/// Says how many faxes waited for the repair, were lost, or were duplicated.
fn describe_harm(account: &OutageAccount) -> String {
    let waiting = match account.waited_for_repair {
        0 => String::new(),
        count if account.up_at.is_none() => {
            format!("{} for a repair. ", pluralise(count, "fax still waited", "faxes still waited"))
        }
        count => format!("{} for the repair. ", pluralise(count, "fax waited", "faxes waited")),
    };
    let mut harms = Vec::new();
    for (count, singular, plural) in [
        (account.total(|tally| tally.lost), "fax was lost", "faxes were lost"),
        (
            account.total(|tally| tally.duplicates),
            "duplicate was delivered",
            "duplicates were delivered",
        ),
    ] {
        harms.extend((count > 0).then(|| pluralise(count, singular, plural)));
    }
    if harms.is_empty() {
        return waiting + "None was lost or duplicated.";
    }
    format!("{waiting}{}.", join_with_and(&harms))
}

/// Sums up the `accounts` that are not shown.
fn sum_up(accounts: &[&OutageAccount]) -> Option<String> {
    if accounts.is_empty() {
        return None;
    }
    let mut totals = OutageTotals::default();
    let mut faxes = 0;
    let mut undelivered = 0;
    let mut lost = 0;
    for account in accounts {
        totals.add(account);
        faxes += account.total(|tally| tally.faxes);
        undelivered += account.total(|tally| tally.undelivered);
        lost += account.total(|tally| tally.lost);
    }
    let outages = pluralise(totals.outages, "other outage", "other outages");
    let mut harm = if faxes == 0 { "no fax".to_owned() } else { pluralise(faxes, "fax", "faxes") };
    if undelivered > 0 {
        harm = format!("{harm}, {} undelivered", format_thousands(undelivered));
    }
    if lost > 0 {
        harm = format!("{harm} ({} lost)", format_thousands(lost));
    }
    let service = match totals.service_back_after {
        0.0 => String::new(),
        seconds if is_unrecovered(seconds) => "; service was not back by the end".to_owned(),
        seconds => format!(
            "; service was back {} {}",
            by_count(totals.outages, "after", "within"),
            format::short_span(seconds)
        ),
    };
    Some(format!("{outages} met {harm}{service}."))
}
