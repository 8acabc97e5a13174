//! Runs every policy on generated ordinary sites, and publishes the table that opens `docs/policies.md`. The rules
//! of `hardened` were chosen on other sites.

use std::fmt::Write as _;
use std::num::NonZeroU32;
use std::thread::available_parallelism;

use faxsim::internals::experiment::{Source, Variation};
use faxsim::internals::statistics::interval::{self, DEFAULT_CONFIDENCE};

use crate::support::doc_figures::check_experiment;
use crate::support::ordinary_sites;
use crate::support::seeds::experiment_seeds;
use crate::support::study::{Effort, study};

const HARDENED: usize = 0;
const CONVENTIONAL: usize = 1;
const REAL_POLICIES: [&str; 7] = [
    "hardened",
    "conventional",
    "shared-queue",
    "static-proxy",
    "ordered-list",
    "ranked",
    "patent",
];
const UNPROTECTED: usize = REAL_POLICIES.len();
const IDEAL_POOL: usize = UNPROTECTED + 1;
const RUNS: NonZeroU32 = NonZeroU32::new(8).unwrap();

/// A count of faxes in each run of one policy on one site.
struct Counts(Vec<f64>);

impl Counts {
    fn mean(&self) -> f64 {
        self.0.iter().sum::<f64>() / self.0.len() as f64
    }

    /// Returns whether the paired difference is significant, and exceeds both 10 % and one fax.
    fn clearly_exceeds(&self, other: &Self) -> bool {
        let differences: Vec<_> =
            self.0.iter().zip(&other.0).map(|(own, others)| own - others).collect();
        let difference = interval::mean(&differences, DEFAULT_CONFIDENCE).unwrap();
        difference.interval.unwrap().low > 0.0 && difference.value > (0.1 * other.mean()).max(1.0)
    }
}

struct Harm {
    undelivered: Counts,
    late: Counts,
}

/// Returns the harm under each real policy, under `hardened` without protection, and under `ideal-pool`.
fn simulate_site(seed: u64) -> Vec<Harm> {
    let text = ordinary_sites::generate(seed);
    let effort = Effort { replications: RUNS, threads: available_parallelism().unwrap() };
    let entrants: [(&[&str], bool); 3] =
        [(&REAL_POLICIES, true), (&["hardened"], false), (&["ideal-pool"], true)];
    let mut harms = Vec::new();
    for (policies, protects_callers) in entrants {
        let variation = Variation {
            name: "site".to_owned(),
            set: vec![format!("protect-callers={protects_callers}")],
        };
        let source = Source { name: "site.toml", text: &text };
        for row in study(source, &[variation], policies, &["undelivered", "late"], effort).unwrap()
        {
            let [undelivered, late] = [0, 1]
                .map(|metric| Counts(row.samples[metric].0.iter().flatten().copied().collect()));
            harms.push(Harm { undelivered, late });
        }
    }
    harms
}

/// One entrant's results on all sites.
#[derive(Default)]
struct Standing {
    undelivered: f64,
    late: f64,
    sites_with_more_undelivered: usize,
    sites_with_more_late: usize,
    /// The sites with clearly more undelivered faxes than under the best other real policy.
    sites_behind_the_best: usize,
}

impl Standing {
    fn of<'s>(entrant: usize, sites: impl IntoIterator<Item = &'s Vec<Harm>>) -> Self {
        let policy = if entrant == UNPROTECTED { HARDENED } else { entrant };
        let mut standing = Self::default();
        for site in sites {
            let own = &site[entrant];
            let conventional = &site[CONVENTIONAL];
            let rivals = (0..REAL_POLICIES.len()).filter(|&rival| rival != policy);
            let best = rivals
                .map(|rival| &site[rival].undelivered)
                .min_by(|first, second| first.mean().total_cmp(&second.mean()))
                .unwrap();
            standing.undelivered += own.undelivered.mean();
            standing.late += own.late.mean();
            standing.sites_with_more_undelivered +=
                usize::from(own.undelivered.clearly_exceeds(&conventional.undelivered));
            standing.sites_with_more_late +=
                usize::from(own.late.clearly_exceeds(&conventional.late));
            standing.sites_behind_the_best += usize::from(own.undelivered.clearly_exceeds(best));
        }
        standing
    }
}

fn table(standings: &[Standing], sites: usize) -> String {
    let mut table = "| Policy | Undelivered faxes per site | Late faxes per site | Sites with more undelivered than \
        `conventional` | Sites with more late than `conventional` | Sites with more undelivered than the best other |\n\
        |---|--:|--:|--:|--:|--:|\n"
        .to_owned();
    let mut names = REAL_POLICIES.map(|policy| format!("`{policy}`")).to_vec();
    names.extend([
        "`hardened` with `protect-callers = false`".to_owned(),
        "`ideal-pool`, a benchmark".to_owned(),
    ]);
    for (name, standing) in names.iter().zip(standings) {
        writeln!(
            table,
            "| {name} | {:.0} | {:.0} | {} | {} | {} |",
            standing.undelivered / sites as f64,
            standing.late / sites as f64,
            standing.sites_with_more_undelivered,
            standing.sites_with_more_late,
            standing.sites_behind_the_best
        )
        .unwrap();
    }
    table
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "an experiment"]
    fn hardened_is_a_safe_choice_on_ordinary_sites() {
        let seeds = experiment_seeds(6_001..6_041);
        let sites: Vec<_> = seeds.clone().map(simulate_site).collect();
        let standings: Vec<_> =
            (0..=IDEAL_POOL).map(|entrant| Standing::of(entrant, &sites)).collect();
        let with_trunk: Vec<_> = seeds
            .clone()
            .zip(&sites)
            .filter(|(seed, _)| ordinary_sites::has_trunk(*seed))
            .map(|(_, site)| site)
            .collect();
        let on_trunks = Standing::of(HARDENED, with_trunk.iter().copied());
        let is_pool_behind = |site: &&Vec<Harm>| {
            let pool = &site[IDEAL_POOL];
            let hardened = &site[HARDENED];
            pool.undelivered.clearly_exceeds(&hardened.undelivered)
                || pool.late.clearly_exceeds(&hardened.late)
        };
        let text = format!(
            "{}\nOf the {} sites with a trunk, `hardened` has more undelivered faxes than `conventional` on {}, and more late \
             ones on {}. `ideal-pool` has clearly more undelivered or late faxes than `hardened` on {} of the sites.\n",
            table(&standings, sites.len()),
            with_trunk.len(),
            on_trunks.sites_with_more_undelivered,
            on_trunks.sites_with_more_late,
            sites.iter().filter(is_pool_behind).count()
        );
        check_experiment("docs/policies.md", "tournament", &text, Some(seeds));

        let [hardened, conventional, pool] =
            [HARDENED, CONVENTIONAL, IDEAL_POOL].map(|entrant| &standings[entrant]);
        assert!(100 * hardened.sites_with_more_undelivered <= 5 * sites.len());
        assert!(100 * hardened.sites_with_more_late <= 5 * sites.len());
        assert!(100 * on_trunks.sites_with_more_undelivered <= 5 * with_trunk.len());
        assert!(100 * on_trunks.sites_with_more_late <= 5 * with_trunk.len());
        assert!(100 * hardened.sites_behind_the_best <= 15 * sites.len());
        assert!(hardened.undelivered <= 0.5 * conventional.undelivered);
        assert!(hardened.late <= 0.6 * conventional.late);
        assert!(pool.undelivered <= hardened.undelivered && pool.late <= hardened.late);
    }
}
