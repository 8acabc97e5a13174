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
mod question;
mod remedy;
pub(crate) mod situations;
pub(crate) mod supply;
mod trial;
mod watch;

pub(crate) use self::question::Question;
pub(crate) use self::trial::{Run, Runs, Situation, Work};
pub(crate) use self::watch::Seen;
use crate::record::capacity::{Assessment, Bottleneck, CapacityPlan, SituationResult};
use crate::record::sizing::TargetVerdict;
use crate::scenario::Scenario;
use planner::Planner;
use trial::Trial;

/// What has to hold where nobody says so: of what a scenario has, callers get through and faxes arrive in time.
pub(crate) fn usual_targets(scenario: &Scenario) -> Vec<&'static str> {
    let [sent, received] = formula::ways(scenario);
    let callers = received.then_some("calls.incoming.answered.busiest_hour >= 99 %");
    callers.into_iter().chain(sent.then_some("outgoing.within(10 min) >= 95 %")).collect()
}

/// Finds the answer.
pub(crate) fn answer<E>(question: &Question, runs: Runs<'_, E>) -> Result<CapacityPlan, E> {
    let mut planner = Planner::new(question, runs);
    let situations = (0..question.situations.len()).map(|index| planner.situation(index));
    let situations = situations.collect::<Result<_, _>>()?;
    let answer = question.answer(situations, planner.trial(0, question.have()).0);
    let costs = question.prices.map(|prices| planner.costs(prices)).transpose()?;
    Ok(CapacityPlan { costs, ..answer })
}

/// A preliminary answer for the first situation, from `made` runs at the present capacity.
fn first_answer<E>(question: &Question, made: u32, runs: Runs<'_, E>) -> Result<CapacityPlan, E> {
    let situation = &question.situations[0];
    let search = situation.search(1, question.most);
    let mut trial = Trial::new(situation, &|_| {});
    for look in search.looks().take_while(|look| *look <= made) {
        trial.extend_all(look, runs, "")?;
        trial.sampled.judge(&search);
    }
    trial.extend_all(made, runs, "")?;
    let found = SituationResult::of_present(situation, trial.assess(&search), question.have());
    Ok(question.answer(vec![found], &trial))
}

/// Judges a situation as it is, with so many runs at most. If a target is missed for another reason than the situation's supply,
/// that limit comes along.
pub(crate) fn assess<E>(
    situation: &Situation,
    max_runs: u32,
    runs: Runs<'_, E>,
) -> Result<(Assessment, Option<Bottleneck>), E> {
    let mut trial = Trial::new(situation, &|_| {});
    let assessment = trial.settle(max_runs, runs, "causes")?;
    let missed = assessment.targets.iter().position(|held| held.met == TargetVerdict::No);
    let limit = missed.and_then(|target| remedy::limit(&trial, target)).filter(|limit| {
        !situation
            .supply
            .as_ref()
            .is_some_and(|it| remedy::is_supply(limit, it, situation.scenario()))
    });
    Ok((assessment, limit))
}

#[cfg(test)]
pub(crate) mod tests {
    use std::convert::Infallible;

    use super::supply::Supply;
    use super::*;
    use crate::experiment::Source;
    use crate::experiment::criteria::Targets;
    use crate::record::capacity::SituationKind;
    use crate::scenario::{Overrides, parse};

    /// The answer for a scenario of this text, with these targets and in these situations as well.
    pub(crate) fn of(text: &str, targets: &[&str], also: &[&str]) -> CapacityPlan {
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
        let mut situations = vec![(SituationKind::Baseline, targets.clone())];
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

    pub(crate) fn ask(question: &Question) -> CapacityPlan {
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
        assert_eq!((formula.name, formula.required), ("Erlang B", 15));
        assert!((formula.erlangs() - 9.0).abs() < 1e-9, "{}", formula.erlangs());
        let needed = &answer.situations[0].needed;
        assert!(needed.min_sufficient == Some(15) || needed.undecided.contains(&15), "{needed:?}");
        assert_eq!(answer.situations[0].present.met, TargetVerdict::Yes);
    }
}
