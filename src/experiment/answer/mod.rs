//! Whether a site has enough lines or channels: in each situation that somebody asks about, how many would be enough, what limits
//! it if no number is, and how far the inputs can change before the answer does. Knows no files and no screens.

mod blind_spots;
mod costs;
pub(crate) mod formula;
pub(crate) mod growing;
mod headroom;
mod planner;
#[cfg(test)]
mod property_tests;
mod remedy;
pub(crate) mod situations;
pub(crate) mod supply;
mod trial;
mod watch;

pub(crate) use self::trial::{Run, Runs, Situation, Work};
pub(crate) use self::watch::Seen;
use super::Source;
use super::busy_hour::busy_hour;
use super::criteria::{Check, Targets};
use super::design::load;
use super::sampling::Sample;
use crate::record::answer::{Answer, Assessment, Found, Kind, Limit, Prices};
use crate::record::sizing::Met;
use crate::scenario::busy_hour::busiest_times;
use crate::scenario::{Arrivals, Scenario, Traffic};
use planner::Planner;
use situations::has_rate;
use supply::Supply;
use trial::Trial;

/// What is asked.
#[derive(Clone, Debug)]
pub(crate) struct Question {
    /// What is to be enough.
    pub(crate) supply: Supply,
    /// In which situations; the first is the baseline.
    pub(crate) situations: Vec<Situation>,
    /// The numbers that it may be, in ascending order; any where there are none.
    pub(crate) numbers: Vec<u32>,
    /// What is to cost least.
    pub(crate) prices: Option<Prices>,
    /// How many runs to make with each number, at most.
    pub(crate) most: u32,
    /// Whether curves over other numbers are wanted.
    pub(crate) curves: bool,
    /// Whether other things than that number are varied, to find headroom and to size remedies.
    pub(crate) explores: bool,
}

impl Question {
    /// Whether so much is enough in these situations, each with what has to hold.
    pub(crate) fn new(
        source: Source<'_>,
        set: &[String],
        usual: &Scenario,
        supply: Supply,
        situations: Vec<(Kind, Targets)>,
        most: u32,
    ) -> Result<Self, String> {
        let situation = |(kind, targets): (Kind, Targets)| {
            let (scenario, supply) = if let Kind::Changed(more) = &kind {
                let set = set.iter().chain(more).cloned().collect();
                let changed = load(source, set).map_err(|problem| problem.to_string())?;
                let supply = supply.of_changed(usual, &changed)?;
                (changed, supply)
            } else {
                (usual.clone(), supply.clone())
            };
            Situation::new(kind, scenario, &targets, Some(supply))
        };
        let mut situations =
            situations.into_iter().map(situation).collect::<Result<Vec<_>, _>>()?;
        let first = &mut situations[0];
        if let Some(metric) = busy_calls_metric(first) {
            first.criteria.probe(&metric, None);
        }
        let (numbers, prices) = (Vec::new(), None);
        Ok(Self { supply, situations, numbers, prices, most, curves: true, explores: true })
    }

    /// The present number of lines or channels.
    fn have(&self) -> u32 {
        self.supply.have(self.situations[0].scenario())
    }

    /// These findings, with what the scenario says itself. `present` is the first situation's trial of the present number.
    fn answer(&self, situations: Vec<Found>, present: &Trial<'_>) -> Answer {
        let first = &self.situations[0];
        let usual = first.scenario();
        let hear_busy = busy_calls_metric(first).and_then(|metric| {
            let value = first
                .criteria
                .probes
                .iter()
                .position(|it| it.metric == metric && it.window.is_none())?;
            let check = Check { target: 0, value, weight: None, offered: None };
            let mut runs = present.sampled.runs(0).iter().map(AsRef::as_ref);
            Some((metric, Sample::new(&check, &mut runs).above(0.0).mean()?))
        });
        let hour = busy_hour(usual);
        let active = || usual.traffic.iter().filter(|it| it.active);
        let is_listed = |it: &Traffic| matches!(it.arrivals, Arrivals::At { .. });
        let has_busy_time = hour.ratio > 1.05 && !active().any(is_listed);
        Answer {
            noun: self.supply.noun(),
            servers: self.supply.servers(),
            have: self.have(),
            formula: formula::formula(usual, &self.supply, &first.criteria.claims, &situations[0]),
            situations,
            busiest: if has_busy_time { busiest_times(usual) } else { Vec::new() },
            evenly: active().all(has_rate) && hour.ratio <= 1.05,
            start: usual.start.since_monday(),
            days: usual.measured().length().as_secs_f64() / 86_400.0,
            end: usual.measured().until,
            day: first.day,
            hear_busy,
            costs: None,
        }
    }
}

/// What has to hold where nobody says so: of what a scenario has, callers get through and faxes arrive in time.
pub(crate) fn usual_targets(scenario: &Scenario) -> Vec<&'static str> {
    let [sent, received] = formula::ways(scenario);
    let callers = received.then_some("calls.incoming.answered.busiest_hour >= 99 %");
    callers.into_iter().chain(sent.then_some("outgoing.within(10 min) >= 95 %")).collect()
}

/// Finds the answer.
pub(crate) fn answer<E>(question: &Question, runs: Runs<'_, E>) -> Result<Answer, E> {
    let mut planner = Planner::new(question, runs);
    let situations = (0..question.situations.len()).map(|index| planner.situation(index));
    let situations = situations.collect::<Result<_, _>>()?;
    let answer = question.answer(situations, planner.trial(0, question.have()).0);
    let costs = question.prices.map(|prices| planner.costs(prices)).transpose()?;
    Ok(Answer { costs, ..answer })
}

/// A preliminary answer for the first situation, from `made` runs at the present capacity.
fn first_answer<E>(question: &Question, made: u32, runs: Runs<'_, E>) -> Result<Answer, E> {
    let situation = &question.situations[0];
    let search = situation.search(1, question.most);
    let mut trial = Trial::new(situation, &|_| {});
    for look in search.looks().take_while(|look| *look <= made) {
        trial.extend_all(look, runs, "")?;
        trial.sampled.judge(&search);
    }
    trial.extend_all(made, runs, "")?;
    let found = Found::of_present(situation, trial.assess(&search), question.have());
    Ok(question.answer(vec![found], &trial))
}

/// Judges a situation as it is, with so many runs at most. If a target is missed for another reason than the situation's supply,
/// that limit comes along.
pub(crate) fn assess<E>(
    situation: &Situation,
    max_runs: u32,
    runs: Runs<'_, E>,
) -> Result<(Assessment, Option<Limit>), E> {
    let mut trial = Trial::new(situation, &|_| {});
    let assessment = trial.settle(max_runs, runs, "causes")?;
    let missed = assessment.targets.iter().position(|held| held.met == Met::No);
    let limit = missed.and_then(|target| remedy::limit(&trial, target)).filter(|limit| {
        !situation
            .supply
            .as_ref()
            .is_some_and(|it| remedy::is_supply(limit, it, situation.scenario()))
    });
    Ok((assessment, limit))
}

/// The metric of calls that get a busy signal, if a target is about faxes and callers redial.
fn busy_calls_metric(situation: &Situation) -> Option<String> {
    situation
        .criteria
        .claims
        .iter()
        .find_map(|claim| situation.scenario().calls_beside(&claim.measure))
}

/// Faxes that are expected after the warm-up.
fn expected_faxes(scenario: &Scenario) -> f64 {
    let active = scenario.traffic.iter().filter(|traffic| traffic.active);
    let (measured, until) =
        (scenario.measured(), |it: &Traffic, at| it.come_until(scenario.load, at));
    active.map(|traffic| until(traffic, measured.until) - until(traffic, measured.from)).sum()
}

#[cfg(test)]
pub(crate) mod tests {
    use std::convert::Infallible;

    use super::*;
    use crate::scenario::{Overrides, parse};

    /// The answer for a scenario of this text, with these targets and in these situations as well.
    pub(crate) fn of(text: &str, targets: &[&str], also: &[&str]) -> Answer {
        ask(&question(text, targets, also))
    }

    /// The question that it answers.
    pub(crate) fn question(text: &str, targets: &[&str], also: &[&str]) -> Question {
        let loaded = parse("office.toml", text, &Overrides::default()).unwrap();
        let usual = &loaded.scenario;
        let claim = |target: &&str| loaded.claim(target).unwrap();
        let given = |texts: &[&str]| Targets {
            claims: texts.iter().map(claim).collect(),
            are_default: false,
        };
        let targets = match targets {
            [] => Targets { are_default: true, ..given(&usual_targets(usual)) },
            _ => given(targets),
        };
        let mut situations = vec![(Kind::Usual, targets.clone())];
        for text in also {
            let (kind, own) = situations::read(text, usual).unwrap();
            situations.push((kind, if own.is_empty() { targets.clone() } else { given(&own) }));
        }
        let source = Source { name: "office.toml", text };
        let supply = Supply::of(usual).unwrap();
        let mut question = Question::new(source, &[], usual, supply, situations, 15).unwrap();
        (question.curves, question.explores) = (false, false);
        question
    }

    pub(crate) fn ask(question: &Question) -> Answer {
        let mut runs = |_: &str, wanted: &[Run], work: Work<'_>| {
            let seen = wanted.iter().map(|run| work(run, &mut || true).unwrap());
            Ok::<_, Infallible>(seen.collect())
        };
        answer(question, &mut runs).unwrap()
    }

    /// So many lines for calls of three minutes that come in.
    pub(crate) fn callers(lines: u32, rate: &str, more: &str) -> String {
        format!(
            "length = \"1 h\"\n[servers.fax]\nlines = {lines}\n[documents.letter]\npages = [\"itu1\"]\n\
             holding-time = \"3 min\"\n[[traffic]]\nname = \"calls\"\nfrom = \"remote\"\nrate = \"{rate}\"\n{more}"
        )
    }

    #[test]
    fn calls_of_three_minutes_need_as_many_lines_as_tables_say() {
        let answer = of(&callers(20, "180 /h", "redials = 0"), &["calls.busy <= 2 %"], &[]);
        let formula = answer.formula.unwrap();
        assert_eq!((formula.name, formula.asks_for), ("Erlang B", 15));
        assert!((formula.erlang() - 9.0).abs() < 1e-9, "{}", formula.erlang());
        let needed = &answer.situations[0].needed;
        assert!(needed.least == Some(15) || needed.perhaps.contains(&15), "{needed:?}");
        assert_eq!(answer.situations[0].present.met, Met::Yes);
    }
}
