//! Checks that the fuzzer accepts every valid site.

use super::sites::Site;
use crate::support::size::quick_or_full;
use faxsim::internals::verify::fuzz::generator;
use faxsim::internals::verify::fuzz::plan::BaseNetwork;

#[test]
fn plans_fit_generated_sites() {
    for seed in 0..quick_or_full(5, 600) {
        let site = Site::with_offices(seed);
        let network = BaseNetwork::new("site.toml", &site.load().expect("the site is valid"));
        assert_eq!(network.check_fuzzable(), Ok(()), "seed {seed}");
        match network.apply_plan(&generator::plan(&network, seed)) {
            // A plan has at least ten faxes, and none of them may be dropped to make it fit.
            Ok(scenario) => assert!(scenario.traffic.len() >= 10, "seed {seed}"),
            Err(error) => panic!("seed {seed}: {error}\n{}", site.0),
        }
    }
}
