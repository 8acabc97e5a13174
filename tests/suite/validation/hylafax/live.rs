//! Runs the rig itself. `.ci/full hylafax` provides what it needs.

use std::path::Path;
use std::process::Command;

use super::comparison::Comparison;
use super::experiment::{Experiment, Preset};
use crate::support::repository;

mod before_release {
    use super::*;

    #[test]
    #[ignore = "needs root and Debian's packages, and takes a minute"]
    fn a_real_server_does_what_faxsim_predicts() {
        let experiment =
            Experiment::load(&repository().join("tests/references/hylafax/smoke.toml"));
        // Kept after the test, for its logs.
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("hylafax-smoke");
        let _ = std::fs::remove_dir_all(&folder);
        let mut rig = Command::new(repository().join("tests/references/hylafax/rig/record.py"));
        rig.current_dir(repository());
        let status = rig.arg(&experiment.scenario).arg(&folder).args(["--speed", "5"]).status();
        assert!(status.expect("the rig starts").success());

        let comparison = Comparison {
            experiment: &experiment,
            measured: experiment.measured(&folder),
            predicted: experiment.predicted(Preset::Profile),
        };
        println!("{comparison}");
        assert!(comparison.dials_agree() && comparison.times_agree(), "see {}", folder.display());
    }
}
