//! Whether a site has enough lines or channels: in each situation that somebody asks about, with how many it would be
//! enough, and how far assumptions may be wrong before the answer changes. Knows no files and no screens.

mod costs;
pub(crate) mod formula;
pub(crate) mod growing;
pub(crate) mod situations;
pub(crate) mod supply;
pub(crate) mod watch;

use std::collections::BTreeMap;

use super::Source;
use super::busy_hour::{BusyHour, busy_hour};
use super::design::load;
use super::sampling::{self, Check, Sampler};
use super::sizing::Search;
use crate::engine::Distribution;
use crate::record::answer::{
    Answer, Assumed, Assumption, Count, Found, Held, Kind, Needed, Prices, Target,
};
use crate::record::metrics::spelled;
use crate::record::sizing::Met;
use crate::scenario::busy_hour::busiest_times;
use crate::scenario::{Arrivals, Claim, FacsimileSpec, Scenario, Traffic, WhenFull};
use crate::statistics::interval::{self, LEVEL};
use crate::statistics::moments::Moments;
use crate::units::Time;
use supply::Supply;
use watch::{Seen, watch};

/// Runs of what is shown, at least.
const SHOWN: u32 = 20;
/// Runs of each number on a curve, at least.
const DRAWN: u32 = 10;
/// Numbers on a curve, about.
const POINTS: u32 = 12;
/// How many times as many as there are is the most that anybody is told to have.
const MOST: u32 = 4;
/// More nobody is told to have.
const MOST_OF_ALL: u32 = 10_000;
/// Runs with an assumption changed so far, at most.
const OF_ASSUMPTION: u32 = 50;

/// What is asked.
#[derive(Clone, Debug)]
pub(crate) struct Question {
    /// What is to be enough.
    pub(crate) supply: Supply,
    /// In which situations; the first is the usual one.
    pub(crate) situations: Vec<Situation>,
    /// The numbers that it may be, in ascending order; any where there are none.
    pub(crate) numbers: Vec<u32>,
    /// What is to cost least.
    pub(crate) prices: Option<Prices>,
    /// How many runs to make with each number, at most.
    pub(crate) most: u32,
    /// Whether curves over other numbers are wanted.
    pub(crate) curves: bool,
    /// Whether it is wanted how far assumptions may be wrong.
    pub(crate) assumptions: bool,
}

/// A situation in which it is to be enough.
#[derive(Clone, Debug)]
pub(crate) struct Situation {
    pub(crate) kind: Kind,
    /// One scenario, or several of which the worst counts, each with what is down in it.
    pub(crate) cases: Vec<(Scenario, Option<String>)>,
    /// What has to hold.
    pub(crate) targets: Vec<Claim>,
    /// What is to be enough, in these scenarios.
    supply: Supply,
}

impl Question {
    /// Whether so much is enough in these situations, the usual one first, each with what has to hold.
    pub(crate) fn new(
        source: Source<'_>,
        set: &[String],
        usual: &Scenario,
        supply: Supply,
        situations: Vec<(Kind, Vec<Claim>)>,
        most: u32,
    ) -> Result<Self, String> {
        // Runs tell of what their scenario names.
        let measures = situations.iter().flat_map(|(_, targets)| targets);
        let measures = measures.map(|claim| spelled(&claim.measure));
        let beside = beside(usual, &situations[0].1);
        let measures: Vec<_> = measures.chain(beside).collect();
        let situation = |(kind, targets): (Kind, Vec<Claim>)| {
            let mut scenario = match &kind {
                Kind::Changed(more) => {
                    let set = set.iter().chain(more).cloned().collect();
                    load(source, set).map_err(|problem| problem.to_string())?
                }
                _ => usual.clone(),
            };
            scenario.study.metrics = Some(measures.clone());
            let supply = match kind {
                Kind::Changed(_) => supply.of_changed(usual, &scenario)?,
                _ => supply.clone(),
            };
            Ok(Situation { cases: situations::cases(&kind, &scenario)?, kind, targets, supply })
        };
        let situations = situations.into_iter().map(situation).collect::<Result<_, String>>()?;
        let (numbers, prices) = (Vec::new(), None);
        Ok(Self { supply, situations, numbers, prices, most, curves: true, assumptions: true })
    }
}

/// Runs scenarios and sees what `watch` does of each; `what` says what is known so far.
pub(crate) type Runs<'r, E> =
    &'r mut dyn FnMut(&str, &[Scenario], Work<'_>) -> Result<Vec<Seen>, E>;

/// What is done with each scenario, for as long as that says so.
pub(crate) type Work<'w> = &'w (dyn Fn(&Scenario, &mut dyn FnMut() -> bool) -> Option<Seen> + Sync);

/// What has to hold where nobody says so: of what a scenario has, callers get through and faxes arrive in time.
pub(crate) fn usual_targets(scenario: &Scenario) -> Vec<&'static str> {
    let [sent, received] = formula::ways(scenario);
    let callers = received.then_some("calls.incoming.busy.busiest_hour <= 1 %");
    callers.into_iter().chain(sent.then_some("outgoing.within(10 min) >= 95 %")).collect()
}

/// Finds the answer.
pub(crate) fn answer<E>(question: &Question, runs: Runs<'_, E>) -> Result<Answer, E> {
    let mut asker = Asker::new(question, runs);
    let mut situations = Vec::new();
    for number in 0..question.situations.len() {
        situations.push(asker.situation(number)?);
    }
    let assumptions = asker.assumptions(&situations[0])?;
    let answer = asker.answer(situations, assumptions);
    let costs = question.prices.map(|prices| asker.costs(prices)).transpose()?;
    Ok(Answer { costs, ..answer })
}

/// What so many runs with the present number say of the usual situation, before others are tried.
fn first_answer<E>(question: &Question, made: u32, runs: Runs<'_, E>) -> Result<Answer, E> {
    let mut asker = Asker::new(question, runs);
    let Situation { kind, cases, targets, .. } = &question.situations[0];
    let search = Search::new(asker.have as usize, question.most).with_questions(targets.len());
    let mut trial = asker.trial(0, asker.have);
    for look in search.looks().take_while(|look| *look <= made) {
        asker.run(&mut trial, &[0], look, "")?;
        trial.sampled.judge(&search);
    }
    asker.run(&mut trial, &[0], made, "")?;
    let needed = Needed { least: None, perhaps: Vec::new(), misses: None, most: asker.have };
    let found = (trial.sampled.verdict(), needed, 0, Vec::new());
    let found = Asker::<E>::found(kind.clone(), targets, cases, &trial, found);
    asker.trials.insert((0, asker.have), trial);
    Ok(asker.answer(vec![found], Vec::new()))
}

/// What is measured: what has to hold, and what is told beside it.
fn measures(question: &Question) -> Vec<String> {
    let mut measures: Vec<String> = Vec::new();
    for claim in question.situations.iter().flat_map(|it| &it.targets) {
        if !measures.contains(&claim.measure) {
            measures.push(claim.measure.clone());
        }
    }
    let usual = &question.situations[0];
    let beside = beside(&usual.cases[0].0, &usual.targets);
    measures.extend(beside.filter(|beside| !measures.contains(beside)));
    measures
}

/// The measure of calls that hear busy beside a target that is about faxes, where callers dial again.
fn beside(usual: &Scenario, targets: &[Claim]) -> Option<String> {
    targets.iter().find_map(|claim| usual.calls_beside(&claim.measure))
}

/// When the day of the busiest hour begins, or the run where that is later.
fn day_of(scenario: &Scenario, hour: BusyHour) -> Time {
    const DAY: u64 = 86_400_000_000_000;
    let clock = scenario.start.after(hour.begin).since_monday().as_nanos() % DAY;
    let hours = clock.min(hour.begin.as_nanos());
    Time::from_nanos(hour.begin.as_nanos() - hours)
}

/// Whether all that a server dials again for is a busy number.
fn is_only_busy(scenario: &Scenario) -> bool {
    let answers = |it: &FacsimileSpec| {
        it.no_answer + it.fails_before_page + it.fails_in_page == 0.0 && it.hours.is_none()
    };
    scenario.facsimiles.iter().all(|facsimile| answers(facsimile))
        && scenario.trunks.iter().all(|trunk| trunk.when_full == WhenFull::Wait)
}

/// Faxes that are to come after the warm-up.
fn faxes(scenario: &Scenario) -> f64 {
    let active = scenario.traffic.iter().filter(|traffic| traffic.active);
    let until = |traffic: &Traffic, at| traffic.come_until(scenario.load, at);
    let [from, to] = [scenario.warm_up, scenario.length].map(|span| Time::ZERO + span);
    active.map(|traffic| until(traffic, to) - until(traffic, from)).sum()
}

/// Runs with one number in one situation.
struct Trial<'a> {
    /// What there is some number of.
    supply: &'a Supply,
    /// The scenario of each case.
    scenarios: Vec<Scenario>,
    sampled: sampling::Trial<Seen>,
}

impl<'a> Trial<'a> {
    fn new(scenarios: Vec<Scenario>, situation: &'a Situation, measures: &[String]) -> Self {
        let check = |claim: &Claim| {
            let value = measures.iter().position(|name| *name == claim.measure);
            let value = value.expect("the measures are those of the targets");
            Check { claim: claim.clone(), value, offered: None }
        };
        let checks = situation.targets.iter().map(check).collect();
        let sampled = sampling::Trial::new(checks, scenarios.len());
        Self { supply: &situation.supply, scenarios, sampled }
    }
}

fn target(claim: &Claim) -> Target {
    let Claim { measure, unit, comparison, limit, limit_text } = claim;
    Target {
        measure: measure.clone(),
        unit,
        wants_less: claim.wants_less(),
        limit: *limit,
        text: format!("{comparison} {limit_text}"),
    }
}

struct Asker<'a, E> {
    question: &'a Question,
    measures: Vec<String>,
    day: Time,
    have: u32,
    /// By situation and number.
    trials: BTreeMap<(usize, u32), Trial<'a>>,
    runs: Runs<'a, E>,
}

impl<'a, E> Asker<'a, E> {
    fn new(question: &'a Question, runs: Runs<'a, E>) -> Self {
        let usual = &question.situations[0].cases[0].0;
        let day = day_of(usual, busy_hour(usual));
        let (measures, have) = (measures(question), question.supply.have(usual));
        Self { question, measures, day, have, trials: BTreeMap::new(), runs }
    }

    /// What was found, with what a scenario says itself.
    fn answer(&self, situations: Vec<Found>, assumptions: Vec<Assumption>) -> Answer {
        let question = self.question;
        let usual = &question.situations[0].cases[0].0;
        let beside = beside(usual, &question.situations[0].targets);
        let hear_busy = beside.and_then(|measure| Some((measure.clone(), self.mean(&measure)?)));
        let hour = busy_hour(usual);
        let formula = formula::formula(
            usual,
            &question.supply,
            &question.situations[0].targets,
            &situations[0],
        );
        let are_random = usual.traffic.iter().filter(|it| it.active).all(is_random);
        let evenly = are_random && hour.ratio <= 1.05;
        let come_when_listed =
            |it: &Traffic| it.active && matches!(it.arrivals, Arrivals::At { .. });
        let has_busy_time = hour.ratio > 1.05 && !usual.traffic.iter().any(come_when_listed);
        let busiest = if has_busy_time { busiest_times(usual) } else { Vec::new() };
        let days = usual.length.saturating_sub(usual.warm_up).as_secs_f64() / 86_400.0;
        let (start, only_busy) = (usual.start.since_monday(), is_only_busy(usual));
        let (noun, servers) = (question.supply.noun(), question.supply.servers());
        Answer {
            noun,
            servers,
            have: self.have,
            situations,
            busiest,
            evenly,
            start,
            days,
            only_busy,
            day: self.day,
            formula,
            assumptions,
            hear_busy,
            costs: None,
        }
    }

    /// Lets `act` add runs to a trial.
    fn sample<T>(
        &mut self,
        trial: &mut Trial,
        known: &str,
        act: impl FnOnce(&mut sampling::Trial<Seen>, Sampler<'_, Seen, E>) -> Result<T, E>,
    ) -> Result<T, E> {
        let Trial { supply, scenarios, sampled } = trial;
        let Self { measures, day, runs, .. } = self;
        let work = |scenario: &Scenario, go_on: &mut dyn FnMut() -> bool| {
            watch(scenario, supply, measures, *day, go_on)
        };
        act(sampled, &mut |wanted| {
            let seeded = |&(case, seed): &(usize, u32)| Scenario {
                seed: seed.into(),
                ..scenarios[case].clone()
            };
            runs(known, &wanted.iter().map(seeded).collect::<Vec<_>>(), &work)
        })
    }

    /// Has each of these cases run so often.
    fn run(
        &mut self,
        trial: &mut Trial,
        cases: &[usize],
        times: u32,
        known: &str,
    ) -> Result<(), E> {
        self.sample(trial, known, |sampled, sampler| sampled.extend(cases, times, sampler))
    }

    /// Runs all cases until the trial is decided, or has had all its replications.
    fn judge(&mut self, trial: &mut Trial, search: &Search, known: &str) -> Result<Met, E> {
        self.sample(trial, known, |sampled, sampler| sampled.decide(search, sampler))
    }

    /// The runs of a situation with so many.
    fn trial(&mut self, situation: usize, number: u32) -> Trial<'a> {
        let question = self.question;
        let asked = &question.situations[situation];
        self.trials.remove(&(situation, number)).unwrap_or_else(|| {
            let with = |(scenario, _): &(Scenario, Option<String>)| {
                let mut scenario = scenario.clone();
                asked.supply.give(&mut scenario, number);
                scenario
            };
            Trial::new(asked.cases.iter().map(with).collect(), asked, &self.measures)
        })
    }

    /// Whether so many are enough in a situation.
    fn is_enough(
        &mut self,
        situation: usize,
        number: u32,
        search: &Search,
        known: &str,
    ) -> Result<Met, E> {
        let mut trial = self.trial(situation, number);
        let met = self.judge(&mut trial, search, known)?;
        self.trials.insert((situation, number), trial);
        Ok(met)
    }

    /// What a measure is on average, usually, with as many as there are.
    fn mean(&self, measure: &String) -> Option<f64> {
        let measure = self.measures.iter().position(|it| it == measure)?;
        let runs = self.trials.get(&(0, self.have))?.sampled.runs(0);
        runs.iter().filter_map(|run| run.values[measure]).collect::<Moments>().mean()
    }

    /// The numbers that it may be.
    fn numbers(&self, least: u32, kind: &Kind) -> Vec<u32> {
        let numbers = &self.question.numbers;
        if numbers.is_empty() {
            let busier = if let Kind::Busier(times) = kind { times.ceil() as u32 } else { 1 };
            let most = self.have.saturating_mul(MOST).saturating_mul(busier).max(self.have + 8);
            return (least..=most.min(MOST_OF_ALL.max(self.have))).collect();
        }
        numbers.iter().copied().filter(|number| *number >= least).collect()
    }

    fn situation(&mut self, number: usize) -> Result<Found, E> {
        let question = self.question;
        let Situation { kind, cases, targets, supply } = &question.situations[number];
        let (have, least) = (self.have, supply.least(&cases[0].0));
        let questions = targets.len() * cases.len();
        let search =
            |count: u32| Search::new(count as usize, question.most).with_questions(questions);
        let noun = supply.noun();
        let met =
            self.is_enough(number, have, &search(have), &format!("are {have} {noun} enough?"))?;
        // Below what there is where that is enough, otherwise above it.
        let mut numbers = self.numbers(least, kind);
        numbers.retain(|it| if met == Met::Yes { *it < have } else { *it > have });
        numbers.push(have);
        numbers.sort_unstable();
        let mut search = search(numbers.len() as u32);
        while let Some(at) = search.next() {
            let few = search.undecided().start.checked_sub(1).map(|at| numbers[at]);
            let known = match (search.answer_so_far().map(|at| numbers[at]), few) {
                (None, _) => format!("{have} {noun} are not enough"),
                (Some(enough), None) => format!("{enough} {noun} are enough"),
                (Some(enough), Some(few)) => {
                    format!("{enough} {noun} are enough, {few} are not")
                }
            };
            let met = self.is_enough(number, numbers[at], &search, &known)?;
            search.tried(at, met);
        }
        let perhaps = search.undecided();
        let needed = Needed {
            least: search.answer().map(|at| numbers[at]),
            misses: perhaps.start.checked_sub(1).map(|at| numbers[at]),
            perhaps: numbers[perhaps].to_vec(),
            most: numbers[numbers.len() - 1],
        };
        let binds = self.binds(number, &needed);
        let curve = self.curve(number, binds, &needed, least)?;
        let mut trial = self.trial(number, have);
        let all: Vec<_> = (0..cases.len()).collect();
        self.run(&mut trial, &all, SHOWN.min(question.most), "what is shown")?;
        if met == Met::No {
            // One target that is missed ends the search; the others are shown, too.
            trial.sampled.judge(&search);
        }
        let found = Self::found(kind.clone(), targets, cases, &trial, (met, needed, binds, curve));
        self.trials.insert((number, have), trial);
        Ok(found)
    }

    /// The target that fewer than are needed miss; the first, where that is not known.
    fn binds(&self, situation: usize, needed: &Needed) -> usize {
        let fewer = needed.misses.and_then(|number| self.trials.get(&(situation, number)));
        let missed = |trial: &Trial| trial.sampled.first_missed();
        let most = self.trials.range((situation, 0)..(situation + 1, 0)).next_back();
        fewer.or(most.map(|(_, trial)| trial)).and_then(missed).unwrap_or(0)
    }

    /// What is measured for a target, for numbers around what is needed and what there is.
    fn curve(
        &mut self,
        situation: usize,
        binds: usize,
        needed: &Needed,
        least: u32,
    ) -> Result<Vec<(u32, f64)>, E> {
        if !self.question.curves {
            return Ok(Vec::new());
        }
        let needs = needed.least.unwrap_or(self.have);
        let [low, high] = [needs.min(self.have), needs.max(self.have)];
        let beside = (needs / 3).max(3);
        let (low, high) = (low.saturating_sub(beside).max(least), high + beside / 2);
        let step = (high - low).div_ceil(POINTS).max(1);
        let mut curve = Vec::new();
        let numbers = (low..=high).filter(|it| {
            (it - low).is_multiple_of(step) || *it == self.have || Some(*it) == needed.least
        });
        for number in numbers.collect::<Vec<_>>() {
            let mut trial = self.trial(situation, number);
            let case = trial.sampled.worst_case(binds);
            self.run(&mut trial, &[case], DRAWN, "what the curve shows")?;
            let mean = trial.sampled.moments(case, binds).mean();
            curve.extend(mean.map(|mean| (number, mean)));
            self.trials.insert((situation, number), trial);
        }
        Ok(curve)
    }

    fn found(
        kind: Kind,
        targets: &[Claim],
        cases: &[(Scenario, Option<String>)],
        trial: &Trial,
        (met, needed, binds, curve): (Met, Needed, usize, Vec<(u32, f64)>),
    ) -> Found {
        let held = targets.iter().enumerate().map(|(number, claim)| {
            let case = trial.sampled.worst_case(number);
            let values = trial.sampled.moments(case, number);
            Held {
                target: target(claim),
                mean: interval::of_moments(&values, LEVEL),
                met: trial.sampled.verdict_of(case, number),
                without: cases[case].1.clone(),
            }
        });
        // What is told beside the targets is that of the case which is the worst for most faxes.
        let never_sent = |case: &usize| {
            trial.sampled.runs(*case).iter().map(|seen| seen.count(Count::NeverSent)).sum::<f64>()
        };
        let cases = 0..trial.scenarios.len();
        let told = cases.rev().max_by(|one, other| never_sent(one).total_cmp(&never_sent(other)));
        let seen = trial.sampled.runs(told.unwrap_or(0));
        let runs = seen.len() as f64;
        let mean = |of: &dyn Fn(&Seen) -> f64| seen.iter().map(of).sum::<f64>() / runs;
        let counts = (0..seen[0].counts.len()).map(|count| mean(&|seen| seen.counts[count]));
        let hours = 0..seen[0].in_use.len();
        let in_use = hours.map(|hour| [0, 1].map(|which| mean(&|seen| seen.in_use[hour][which])));
        Found {
            kind,
            targets: held.collect(),
            met,
            needed,
            binds,
            curve,
            faxes: faxes(&trial.scenarios[0]),
            counts: counts.collect(),
            in_use: in_use.collect(),
            runs: seen.len() as u32,
        }
    }

    /// How far what is assumed of the usual situation may be wrong.
    fn assumptions(&mut self, usual: &Found) -> Result<Vec<Assumption>, E> {
        if usual.met == Met::Undecided || !self.question.assumptions {
            return Ok(Vec::new());
        }
        let question = self.question;
        let Situation { cases, targets, .. } = &question.situations[0];
        let scenario = &cases[0].0;
        let mut assumptions = Vec::new();
        for what in ASSUMED {
            let Some(is) = assumed(what, scenario, usual) else { continue };
            // From the hardest on: each is easier than those before it.
            let is_enough = usual.met == Met::Yes;
            let steps: Vec<f64> = if is_enough {
                (1..=20).rev().map(|step| 1.0 + 0.1 * f64::from(step)).collect()
            } else {
                (1..=9).rev().map(|step| 0.1 * f64::from(step)).collect()
            };
            let mut search = Search::new(steps.len(), OF_ASSUMPTION.min(question.most))
                .with_questions(targets.len());
            while let Some(at) = search.next() {
                let mut changed = scenario.clone();
                assume(what, steps[at], &mut changed);
                let mut trial = Trial::new(vec![changed], &question.situations[0], &self.measures);
                let met = self.judge(&mut trial, &search, "how far assumptions may be wrong")?;
                search.tried(at, met);
            }
            let until = match search.answer() {
                Some(0) if is_enough => None,
                Some(at) => Some(is * steps[at]),
                None if is_enough => Some(is),
                None => continue,
            };
            assumptions.push(Assumption { what, is, until });
        }
        Ok(assumptions)
    }
}

const ASSUMED: [Assumed; 3] = [Assumed::Faxes, Assumed::Pages, Assumed::CallTime];

/// What a scenario says of it; nothing where it says nothing, or more than one thing.
fn assumed(what: Assumed, scenario: &Scenario, usual: &Found) -> Option<f64> {
    let documents = scenario.documents.iter().map(|document| &document.spec);
    match what {
        Assumed::Faxes => {
            let mut active = scenario.traffic.iter().filter(|traffic| traffic.active);
            active.all(is_random).then_some(usual.faxes)
        }
        Assumed::Pages => one(documents.map(|it| match (&it.holding_time, &it.count) {
            (None, Some(count)) => scaled(count, 1.0).map(|_| count.mean()),
            _ => None,
        })),
        Assumed::CallTime => one(documents.map(|it| {
            let time = it.holding_time.as_ref()?;
            scaled(time, 1.0).map(|_| time.mean())
        })),
    }
}

/// Changes it.
fn assume(what: Assumed, factor: f64, scenario: &mut Scenario) {
    let change = |distribution: &mut Option<Distribution>| {
        *distribution = distribution.as_ref().and_then(|it| scaled(it, factor));
    };
    match what {
        Assumed::Faxes => scenario.load *= factor,
        Assumed::Pages => scenario.documents.iter_mut().for_each(|it| change(&mut it.spec.count)),
        Assumed::CallTime => {
            scenario.documents.iter_mut().for_each(|it| change(&mut it.spec.holding_time));
        }
    }
}

/// Whether a source has a rate, which can be higher.
fn is_random(traffic: &Traffic) -> bool {
    matches!(traffic.arrivals, Arrivals::Poisson { .. })
}

/// The value that all have, if there is one.
fn one(mut values: impl Iterator<Item = Option<f64>>) -> Option<f64> {
    let first = values.next()??;
    values.all(|value| value == Some(first)).then_some(first)
}

/// The same law with another mean, where that makes sense.
fn scaled(of: &Distribution, factor: f64) -> Option<Distribution> {
    let mut scaled = of.clone();
    match &mut scaled {
        Distribution::Constant(value) => *value *= factor,
        Distribution::Exponential { mean }
        | Distribution::Erlang { mean, .. }
        | Distribution::Hyperexponential { mean, .. }
        | Distribution::Lognormal { mean, .. }
        | Distribution::Weibull { mean, .. } => *mean *= factor,
        Distribution::Geometric { mean } => *mean = (*mean * factor).max(1.0),
        Distribution::Uniform { low, high } => {
            *low *= factor;
            *high *= factor;
        }
        Distribution::Empirical { .. } => return None,
    }
    Some(scaled)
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
        let targets: Vec<_> = match targets {
            [] => usual_targets(usual).iter().map(claim).collect(),
            _ => targets.iter().map(claim).collect(),
        };
        let mut situations = vec![(Kind::Usual, targets.clone())];
        for text in also {
            let (kind, own) = situations::read(text, usual).unwrap();
            let own: Vec<_> = own.iter().map(claim).collect();
            situations.push((kind, if own.is_empty() { targets.clone() } else { own }));
        }
        let source = Source { name: "office.toml", text };
        let supply = Supply::of(usual).unwrap();
        let mut question = Question::new(source, &[], usual, supply, situations, 15).unwrap();
        (question.curves, question.assumptions) = (false, false);
        question
    }

    pub(crate) fn ask(question: &Question) -> Answer {
        let mut runs = |_: &str, scenarios: &[Scenario], work: Work<'_>| {
            let seen = scenarios.iter().map(|scenario| work(scenario, &mut || true).unwrap());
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
        assert_eq!((formula.name, formula.asks_for, formula.why), ("Erlang B", 15, None));
        assert!((formula.erlang() - 9.0).abs() < 1e-9, "{}", formula.erlang());
        let needed = &answer.situations[0].needed;
        assert!(needed.least == Some(15) || needed.perhaps.contains(&15), "{needed:?}");
        assert_eq!(answer.situations[0].met, Met::Yes);
    }
}
