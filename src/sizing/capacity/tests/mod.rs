//! Tests of whole searches, and their helpers.

mod backlog;
mod cost;
pub(crate) mod erlang;

use self::erlang::ErlangRuns;
use super::candidates::{CandidateError, Candidates};
use super::resource::SizedResource;
use super::{PlanJudge, PlanRuns, RunObservation, RunSpec, SearchAxis, Situation};
use crate::analysis::experiment::run_source::{KeyedRun as _, Measured};
use crate::record::sizing::TargetVerdict;
use crate::scenario::{LoadedScenario, Overrides, parse};
use crate::sizing::cases::Requirements;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::results::plan::{Condition, Needed, Row};

/// A site whose lines or channels are sized in one row: that of its situation if it has one, or else as it is written.
pub(crate) struct SizedSite {
    loaded: LoadedScenario,
    resource: SizedResource,
    axis: Option<SearchAxis>,
    targets: Vec<String>,
    situation: Option<String>,
}

impl SizedSite {
    /// If `targets` is empty, the default targets apply.
    pub(crate) fn new(text: &str, targets: &[&str], situation: Option<&str>) -> Self {
        let loaded = parse("office.toml", text, &Overrides::default()).unwrap();
        let resource = SizedResource::from_scenario(&loaded.scenario);
        let axis = SearchAxis::of_resource(&loaded, &resource, 1.0);
        let targets = targets.iter().map(ToString::to_string).collect();
        Self { loaded, resource, axis, targets, situation: situation.map(str::to_owned) }
    }

    pub(crate) fn candidates(&self) -> Candidates<'_> {
        let requirements = Requirements {
            targets: &self.targets,
            situations: self.situation.as_slice(),
            work_peaks: &[],
        };
        Candidates {
            loaded: &self.loaded,
            axes: self.axis.as_slice(),
            requirements,
            resource: Some(&self.resource),
        }
    }

    const fn condition(&self) -> Condition {
        if self.situation.is_some() { Condition::Also(0) } else { Condition::AsWritten }
    }

    /// Returns the first situation of the row, at the present size.
    pub(crate) fn situation(&self) -> Situation {
        self.candidates().situations(&[], self.condition()).unwrap().remove(0)
    }

    pub(crate) fn judge<'r>(
        &self,
        limit: RunLimit,
        source: PlanRuns<'r, CandidateError>,
    ) -> PlanJudge<'_, 'r, CandidateError> {
        PlanJudge::new(self.candidates(), limit, source)
    }

    /// Judges the present size and finds the needed one.
    pub(crate) fn size(&self, judge: &mut PlanJudge<'_, '_, CandidateError>) -> Row {
        let mut row = Row::new(self.condition());
        row.now = judge.assess(&[], &[row.condition], "").unwrap().pop();
        judge.size_row(&mut row, &mut Vec::new()).unwrap();
        row
    }
}

/// Makes `runs` on the current thread.
#[expect(clippy::unnecessary_wraps, reason = "this is a source of runs")]
pub(crate) fn simulate(
    _: &str,
    runs: &[RunSpec<'_>],
) -> Result<Vec<Measured<RunObservation>>, CandidateError> {
    Ok(runs.iter().map(|run| run.measure(&mut || true).unwrap()).collect())
}

/// Returns the largest size that is too small, and the smallest that is enough.
pub(crate) fn bounds(needed: &Needed) -> [Option<u32>; 2] {
    [&needed.too_small, &needed.enough].map(|size| size.as_ref().map(|size| size.parse().unwrap()))
}

/// Returns a one-hour scenario with one server, `fax`, that has `lines` lines. Inbound calls of
/// three minutes arrive at `rate`. `extra_toml` is appended to the traffic's table.
pub(crate) fn inbound_scenario(lines: u32, rate: &str, extra_toml: &str) -> String {
    format!(
        "length = \"1 h\"\n[servers.fax]\nlines = {lines}\n[documents.letter]\npages = [\"itu1\"]\n\
         holding-time = \"3 min\"\n[[traffic]]\nname = \"calls\"\nfrom = \"remote\"\nrate = \"{rate}\"\n{extra_toml}"
    )
}

#[test]
fn only_identical_outages_share_their_runs() {
    let site = "policy = 'conventional'\nlength = '2 h'\nservers.fax = { count = 3, lines = 4 }\n\
                traffic = [{ from = 'remote', rate = '60 /h' }]\n";
    let load_balancer = "load-balancers.main.servers = ['fax']\nclients.pc = { count = 3, server = 'fax', number = 'main' }";
    for (difference, target, cases) in [
        ("", "calls.busy <= 2 %", 1),
        ("", "fax2.lines_busy.share <= 90 %", 3),
        ("servers.fax3.disk = '1 MiB'", "calls.busy <= 2 %", 2),
        ("faults = [{ part = 'fax2', at = '1 h' }]", "calls.busy <= 2 %", 3),
        (load_balancer, "calls.busy <= 2 %", 3),
    ] {
        let sized = SizedSite::new(&format!("{site}{difference}"), &[target], Some("server down"));
        assert_eq!(sized.situation().cases.len(), cases, "{difference}, {target}");
    }
}

#[test]
fn required_lines_match_the_erlang_b_table() {
    // 180 calls an hour of three minutes each are 9 erlangs, which need 15 lines for 2 %
    // blocking.
    let site = inbound_scenario(20, "180 /h", "redials = 0");
    let site = SizedSite::new(&site, &["calls.busy <= 2 %"], None);
    let mut source = &ErlangRuns::new(0);
    let mut judge = site.judge(RunLimit::fixed(15), &mut source);
    let Row { condition, now: Some(now), needed: Some(needed), .. } = site.size(&mut judge) else {
        panic!("the row is sized")
    };
    let formula = judge.formula(condition, &now, None).unwrap().unwrap();
    assert_eq!((formula.name, formula.required), ("Erlang B", 15));
    assert!((formula.erlangs() - 9.0).abs() < 1e-9, "{}", formula.erlangs());
    assert!(
        bounds(&needed)[1] == Some(15) || needed.undecided.contains(&"15".to_owned()),
        "{needed:?}"
    );
    assert_eq!(now.verdict, TargetVerdict::Yes);
}
