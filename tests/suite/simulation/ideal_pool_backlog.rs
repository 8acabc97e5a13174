//! The ideal pool moves groups of waiting documents in one step, but only while no part is down.
//! The failure of a fax machine that nobody calls therefore makes it move them one by one, which
//! must give every fax the same fate.

use std::fmt::Write as _;

use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Observer, Outcome, TraceEvent};
use faxsim::units::Time;

/// Records the end of each fax: its time, job, server and outcome.
#[derive(Default)]
struct Fates(Vec<(Time, u32, u32, Option<Outcome>)>);

impl Observer for Fates {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::Settled(it) = event {
            self.0.push((now, it.job.0, it.home.0, it.outcome));
        }
    }
}

fn fates(text: &str) -> Fates {
    let scenario = scenario::parse("pool.toml", text, &Overrides::default()).unwrap().scenario;
    let mut fates = Fates::default();
    simulation::run(&scenario, &mut fates, &mut |_| true).unwrap();
    fates
}

/// Returns a pool with small disks and far too much traffic. The bits of `seed` select features.
fn overloaded_pool(seed: u32) -> String {
    let servers = 2 + seed % 3;
    let clients = 2 + seed % 5;
    let mut text = format!(
        "policy = 'ideal-pool'\nequipment = '1993'\nseed = {seed}\nlength = '20 min'\n\
         [servers.s]\ncount = {servers}\nlines = 2\ndisk = '4 MiB'\n\
         [clients.pc]\ncount = {clients}\nserver = 's'\n\
         [facsimiles.far]\nlines = 99\n[facsimiles.unused]\n\
         [[traffic]]\nto = 'far'\nrate = '2500 /h'\nexpires-after = '10 min'\n"
    );
    let features = [
        "[[traffic]]\nto = 'far'\nrate = '100 /h'\npriority = 200",
        "[[traffic]]\nto = 'far'\nrate = '50 /h'\npriority = 1",
        "[[traffic]]\nfrom = 'far'\nto = 'pc'\nrate = '100 /h'",
        "[[faults]]\npart = 's1'\nat = '8 min'\nrepair-after = '1 min'",
    ];
    for (bit, feature) in features.iter().enumerate() {
        if seed & (1 << bit) != 0 {
            writeln!(text, "{feature}").unwrap();
        }
    }
    text
}

#[test]
fn groups_move_like_their_documents_one_by_one() {
    for seed in 0..16 {
        let text = overloaded_pool(seed);
        let Fates(in_groups) = fates(&text);
        let Fates(one_by_one) = fates(&format!("{text}[[faults]]\npart = 'unused'\nat = '0 s'\n"));
        let expired = in_groups.iter().filter(|it| it.3 == Some(Outcome::Rejected)).count();
        assert!(expired > 20, "seed {seed}: faxes wait at their clients until they expire");
        assert_eq!(in_groups, one_by_one, "seed {seed}");
    }
}
