//! Words the result of a study. Each verdict names its subject, the result, and the deciding figure.

use super::measures::{Measure, deciding_win};
use super::names::name_or_count;
use crate::base::ordering::CompactMap;
use crate::base::statistics::significance::PairedVerdict;
use crate::base::words::{by_count, capitalise};
use crate::ranking::sweep_ranges::SweepRanges;
use crate::ranking::{Contrast, RankedStudy, Ranking, Shortfall};
use crate::record::alternatives::{Alternative, Dimension, LOAD_KEY, Setting};
use crate::record::metrics::{self, Better, Subject};
use crate::report::model::{Number, Report, Unit};

/// Returns a report that has only the verdict and its next step.
pub(super) fn of(study: &RankedStudy<'_>, ranges: Option<&SweepRanges<'_>>) -> Report {
    let contests = Contests::new(study, ranges);
    if let Some((ranking, shortfall)) =
        contests.rankings.iter().find_map(|&own| Some((own, own.shortfall?)))
    {
        let step = "`--metric delivered` ranks by the faxes that arrive.";
        return answer(describe_shortfall(study, ranking, shortfall), Some(step.to_owned()));
    }
    let lead = match contests.rankings[..] {
        [ranking] => contests.describe_best_setting().or_else(|| describe_lead(study, ranking)),
        _ => contests.describe_lead(),
    };
    // Among the values of one curve, the first that meets the targets matters more than the best.
    if (lead.is_none() || contests.rankings.len() == 1)
        && study.tuning.is_empty()
        && let Some(crossing) = ranges.and_then(|ranges| describe_crossing(study, ranges))
    {
        return answer(crossing, None);
    }
    let advice = match contests.rankings[..] {
        _ if contests.rankings.iter().all(|ranking| ranking.open_contests.is_empty()) => None,
        [ranking] => Some(advise_runs(
            study,
            ranking,
            ranking.open_contests[0].doubt.and_then(|doubt| doubt.multiple_needed),
        )),
        _ => Some("More `--replications` may decide the open results.".to_owned()),
    };
    match lead {
        Some(verdict) => answer(verdict, advice),
        None if advice.is_some() => {
            answer(format!("No {} is clearly best.", study.nouns(study.subject)[0]), advice)
        }
        None => without_lead(study, &contests.rankings),
    }
}

pub(super) fn answer(verdict: String, next_step: Option<String>) -> Report {
    Report { verdict, next_step, ..Report::default() }
}

fn describe_shortfall(
    study: &RankedStudy<'_>,
    Ranking { group, .. }: &Ranking,
    shortfall: Shortfall,
) -> String {
    format!(
        "{} is not behind{}, but delivers fewer faxes than {}, by {} of those offered.",
        study.name(group, shortfall.leader),
        study.condition(group),
        study.name(group, shortfall.other),
        Number::fraction(shortfall.amount)
    )
}

fn describe_lead(study: &RankedStudy<'_>, ranking: &Ranking) -> Option<String> {
    let win = deciding_win(ranking)?;
    let group = &ranking.group;
    let names: Vec<_> =
        ranking.contenders().into_iter().map(|member| study.name(group, member)).collect();
    let measure = study.reason_for(win);
    let mut figure = study.describe_value(win.winner(), measure);
    let result = match &names[..] {
        _ if !ranking.open_contests.is_empty() => {
            format!("Undecided between {}", name_or_count(&names))
        }
        [only] => format!("{only} is best"),
        _ => format!("{} share the lead", name_or_count(&names)),
    };
    // The nearest rival may be beaten by another alternative than the best.
    if ranking.contenders() != [win.winner()] {
        figure = format!("{figure} {}", study.under(group, win.winner()));
    }
    let rival = study.format_value(win.loser(), measure);
    Some(format!("{result}: {figure}, against {rival} {}.", study.under(group, win.loser())))
}

/// Says how many runs may decide what those of `ranking` leave open, if `multiple` times as many may.
pub(super) fn advise_runs(
    study: &RankedStudy<'_>,
    ranking: &Ranking,
    multiple: Option<u32>,
) -> String {
    let Some(multiple) = multiple else {
        return "It is too close to say how many runs would decide it.".to_owned();
    };
    let option = format!("`--replications {}`", ranking.replications.max(1) * multiple as usize);
    if study.table.plan.has_saved_baseline() {
        format!("{option}, for the baseline too, may decide it.")
    } else {
        format!("{option} may decide it.")
    }
}

/// The rankings that answer the user's question, with one for each value of a sweep or other condition.
pub(super) struct Contests<'a> {
    study: &'a RankedStudy<'a>,
    pub(super) rankings: Vec<&'a Ranking>,
    /// The key that tells the rankings apart, if it is the axis of a sweep.
    swept_key: Option<&'a str>,
}

impl<'a> Contests<'a> {
    pub(super) fn new(study: &'a RankedStudy<'a>, ranges: Option<&SweepRanges<'a>>) -> Self {
        let curves = ranges.filter(|ranges| ranges.compares_curves());
        let rankings = match curves {
            Some(ranges) if ranges.dimension != study.subject => {
                study.rankings(ranges.dimension).iter().collect()
            }
            _ => study.asked_rankings().collect(),
        };
        let single_panel = curves.filter(|ranges| ranges.asked_panels().len() == 1);
        Self {
            study,
            rankings,
            swept_key: single_panel.map(|ranges| ranges.sweep.axis.path.as_str()),
        }
    }

    /// Returns the names of the alternatives that are significantly best most often, and the rankings in which they are.
    fn most_frequent_winners(&self) -> Option<(Vec<String>, Vec<&'a Ranking>)> {
        let mut wins = CompactMap::<String, Vec<usize>>::new();
        for (index, ranking) in
            self.rankings.iter().enumerate().filter(|(_, own)| own.open_contests.is_empty())
        {
            for winner in ranking.winners() {
                wins.entry(self.study.name(&ranking.group, winner)).or_default().push(index);
            }
        }
        let most = wins.values().max_by_key(|indices| indices.len())?;
        let names =
            wins.iter().filter(|(_, indices)| *indices == most).map(|(name, _)| name.clone());
        Some((names.collect(), most.iter().map(|&index| self.rankings[index]).collect()))
    }

    /// Returns the measure that decides most often.
    pub(super) fn deciding_measure(&self) -> Option<Measure> {
        let wins = self.rankings.iter().filter_map(|ranking| deciding_win(ranking));
        let reasons: Vec<_> = wins.map(|win| self.study.reason_for(win)).collect();
        let frequency = |reason: &Measure| reasons.iter().filter(|other| *other == reason).count();
        reasons.iter().copied().rev().max_by_key(frequency)
    }

    /// Returns what the most frequent winner costs: the largest number of faxes, or else the most severe criterion.
    pub(super) fn largest_trade_off(&self) -> Option<(&'a Ranking, Contrast)> {
        let (names, rankings) = self.most_frequent_winners()?;
        let mut trade_offs = Vec::new();
        for ranking in rankings {
            let own = ranking
                .trade_offs
                .iter()
                .filter(|contrast| names.contains(&self.study.name(&ranking.group, contrast.own)));
            trade_offs.extend(own.map(|&contrast| (ranking, contrast)));
        }
        let faxes = |contrast: &Contrast| match self.study.unit(Measure::of(contrast.criterion)) {
            Unit::Count => contrast.difference.value.abs(),
            _ => 0.0,
        };
        trade_offs
            .into_iter()
            .rev()
            .max_by(|(_, first), (_, second)| faxes(first).total_cmp(&faxes(second)))
    }

    fn describe_lead(&self) -> Option<String> {
        let (names, won) = self.most_frequent_winners()?;
        let all = self.rankings.len();
        let extent = match (self.swept_key, won.len()) {
            (Some(key), count) => describe_share(key, count, all),
            (None, count) if count == all => "under every condition".to_owned(),
            (None, count) => format!("under {count} of {all} conditions"),
        };
        Some(format!(
            "{} {} best {extent}{}.",
            name_or_count(&names),
            by_count(names.len(), "is", "are"),
            self.describe_trade_off(names.len()).unwrap_or_default()
        ))
    }

    /// Returns a clause on what so many `winners` cost.
    fn describe_trade_off(&self, winners: usize) -> Option<String> {
        let (ranking, contrast) = self.largest_trade_off()?;
        let measure = Measure::of(contrast.criterion);
        let label = self.study.label(measure).replace(", at worst", "");
        let other = self.study.name(&ranking.group, contrast.other);
        Some(match (self.study.unit(measure), contrast.criterion.better) {
            (Unit::Count, Better::Less) => {
                format!(", but {} more {label} than {other}", by_count(winners, "has", "have"))
            }
            _ => format!(", but {} behind {other} in \"{label}\"", by_count(winners, "is", "are")),
        })
    }

    /// Names the best values of the tuned settings and their price, if all contenders are one tuned policy.
    fn describe_best_setting(&self) -> Option<String> {
        let study = self.study;
        let ranking = study.ranking_of_settings()?;
        // Among values that are level, only the gap to the next alternative is a reason.
        let win = ranking.behind.first()?;
        let contenders = ranking.contenders();
        let best = contenders[0];
        let keys = study.tuning.settings_of(best);
        if keys.is_empty() || contenders.iter().any(|other| other.policy != best.policy) {
            return None;
        }
        let mut values = Vec::new();
        for &member in &contenders {
            let own: Vec<_> = study.tuning.settings_of(member).iter().map(Setting::label).collect();
            values.push(own.join(", "));
        }
        let keys: Vec<_> = keys.iter().map(Setting::key).collect();
        let price = self.describe_trade_off(1).or_else(|| describe_messages(study, ranking));
        Some(format!(
            "{} is best with {} = {} ({}){}.",
            study.policy_name(best),
            keys.join(", "),
            values.join(" or "),
            study.describe_value(best, study.reason_for(win)),
            price.unwrap_or_default()
        ))
    }
}

/// Returns a clause on the messages of the best settings, if they send far more than the best other policy, or else
/// than their own most frugal setting.
fn describe_messages(study: &RankedStudy<'_>, ranking: &Ranking) -> Option<String> {
    const NOTABLE_RATIO: f64 = 1.2;
    let measure = study.messages()?;
    let messages =
        |member: Alternative| study.estimate(member, measure).map_or(0.0, |mean| mean.value);
    let contenders = ranking.contenders();
    let &best = contenders.iter().min_by(|&&a, &&b| messages(a).total_cmp(&messages(b)))?;
    let at_least = if contenders.len() > 1 { "at least " } else { "" };
    let mut others: Vec<_> = ranking.places.iter().map(|place| place.member).collect();
    others.retain(|&other| {
        messages(other) > 0.0 && messages(best) >= NOTABLE_RATIO * messages(other)
    });
    let rival = others.iter().find(|other| other.policy != best.policy);
    let &other =
        rival.or_else(|| others.iter().min_by(|&&a, &&b| messages(a).total_cmp(&messages(b))))?;
    let ratio = Number::count(messages(best) / messages(other));
    Some(format!(
        ", but sends {at_least}{ratio} times as many messages as {}",
        study.under(&ranking.group, other)
    ))
}

/// Returns a phrase such as "at 3 of 4 loads".
fn describe_share(key: &str, count: usize, all: usize) -> String {
    match (key, count == all) {
        (LOAD_KEY, true) => "at every load".to_owned(),
        (LOAD_KEY, false) => format!("at {count} of {all} loads"),
        (_, true) => format!("at every value of {key}"),
        (_, false) => format!("at {count} of {all} values of {key}"),
    }
}

/// Says where the curve that does so most often meets the targets, if that is at some values only.
fn describe_crossing(study: &RankedStudy<'_>, ranges: &SweepRanges<'_>) -> Option<String> {
    let met_positions = |curve: usize| -> Vec<_> {
        let attainments = ranges.common_attainments(curve).into_iter().enumerate();
        attainments
            .filter(|(_, own)| own.is_some_and(|own| own.is_met))
            .map(|(position, _)| position)
            .collect()
    };
    let curve =
        ranges.asked_curves().into_iter().rev().max_by_key(|&curve| met_positions(curve).len())?;
    let met = met_positions(curve);
    let all = ranges.values.len();
    let first = *met.first()?;
    let last = *met.last()?;
    let key = ranges.sweep.axis.path.as_str();
    let value = |position: usize, neighbour: usize| {
        let attainments = ranges.common_attainments(curve);
        let is_rough = [position, neighbour]
            .iter()
            .any(|&own| attainments[own].is_some_and(|own| own.is_borderline));
        let separator = if key == LOAD_KEY { " " } else { "=" };
        format!(
            "{}{key}{separator}{}",
            if is_rough { "about " } else { "" },
            ranges.labels[position]
        )
    };
    let extent = match met.len() {
        count if count == all => return None,
        count if last + 1 == count => format!("up to {}", value(last, last + 1)),
        count if first + count == all => format!("from {} up", value(first, first - 1)),
        count => describe_share(key, count, all),
    };
    let targets = if study.table.limits.len() == 1 { "the target" } else { "the targets" };
    Some(format!(
        "{} meets {targets} {extent}.",
        study.curve_name(ranges, &ranges.panels[0].curves[curve])
    ))
}

/// Words a study in which no alternative is behind another in any of the `rankings`.
fn without_lead(study: &RankedStudy<'_>, rankings: &[&Ranking]) -> Report {
    let table = study.table;
    let [noun, plural] = study.nouns(study.subject);
    let step = |text: &str| Some(text.to_owned());
    if table.findings.iter().all(|finding| finding.mean.is_none()) {
        return answer("No run produced a value for these metrics.".to_owned(), None);
    }
    if rankings.iter().all(|ranking| ranking.group.members.len() == 1)
        || study.criteria_of(study.subject).is_empty()
    {
        return answer(describe_range(study, rankings), None);
    }
    let ranked = study.criteria_of(study.subject);
    let is_unfinished = |at: [usize; 3]| {
        table.get(at).mean.is_none() && ranked.iter().any(|own| own.metric == at[2])
    };
    if table.partial.iter().any(|&(at, _)| is_unfinished(at)) {
        return answer(
            format!("The runs end too early to rank the {plural}."),
            step("Raise `length`."),
        );
    }
    let mut gaps = rankings.iter().flat_map(|ranking| ranking.from_baseline.values()).peekable();
    if gaps.peek().is_none() {
        return answer(
            format!(
                "The {plural} cannot be compared, because no metric has a value in two of them."
            ),
            None,
        );
    }
    let compares_policies = study.subject == Dimension::Policy;
    if compares_policies && study.context.has_one_server {
        return answer(
            "With one server, these policies cannot matter: it has no peer to help it.".to_owned(),
            None,
        );
    }
    let of_files = table
        .plan
        .compares_files()
        .then(|| "`faxsim failover` with the same files compares their failures.".to_owned());
    if !gaps.all(|gap| gap.difference.verdict == PairedVerdict::Same) {
        return answer(format!("No {noun} is clearly better than another."), of_files);
    }
    let is_about_calls = table
        .plan
        .metrics
        .iter()
        .all(|metric| metrics::subject(&metric.name) == Subject::BusySignals);
    let advice = if compares_policies && is_about_calls {
        "Incoming calls follow the `routing` and `overflow` of their load balancer; vary those."
    } else if study.context.has_faults {
        "A higher load or another fault may reveal a difference."
    } else {
        "A higher load or a fault may reveal a difference."
    };
    answer(format!("All {plural} had the same results in every run."), of_files.or(step(advice)))
}

/// Gives the extremes of the first measure that varies, in a study whose alternatives nothing ranks.
fn describe_range(study: &RankedStudy<'_>, rankings: &[&Ranking]) -> String {
    let members: Vec<Alternative> =
        rankings.iter().flat_map(|ranking| ranking.group.members.clone()).collect();
    let mut measures = study.main_measures();
    measures
        .retain(|&measure| members.iter().any(|&member| study.estimate(member, measure).is_some()));
    let is_missed =
        |measure: &&Measure| members.iter().any(|&member| study.misses_target(member, **measure));
    let varying = measures.iter().find(|measure| study.table.varies(measure.metric));
    let Some(&measure) = measures.iter().find(is_missed).or(varying).or(measures.first()) else {
        return "No run produced a value for these metrics.".to_owned();
    };
    let means =
        members.iter().filter_map(|&member| Some((study.estimate(member, measure)?.value, member)));
    let lowest = means.clone().min_by(|first, second| first.0.total_cmp(&second.0));
    let highest = means.max_by(|first, second| first.0.total_cmp(&second.0));
    let [low, high] = [lowest, highest]
        .map(|extreme| extreme.map_or_default(|(_, member)| study.format_value(member, measure)));
    let label = capitalise(&study.label(measure));
    let target =
        study.format_limit(measure).map_or_default(|limit| format!(", for a target of {limit}"));
    if low == high {
        return format!("{label}: {low}{target}.");
    }
    let (word, extreme) = match study.better_value(measure) {
        Some(Better::More) => ("worst", lowest),
        Some(Better::Less) => ("worst", highest),
        None => ("highest", highest),
    };
    let place = extreme.map_or_default(|(_, member)| match study.table.plan.variations.len() {
        1 => format!("under {}", study.policy_name(member)),
        _ => format!("with {}", study.variation_name(member.variation)),
    });
    format!("{label}: {low} to {high}{target}; {word} {place}.")
}
