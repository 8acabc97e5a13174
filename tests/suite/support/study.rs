//! Studies that give the values of their single runs.

use std::error::Error;
use std::num::{NonZeroU32, NonZeroUsize};

use faxsim::internals::experiment::design::{Design, WorkUnit};
use faxsim::internals::experiment::{Source, Variation, in_order};
use faxsim::internals::statistics::interval;
use faxsim::internals::statistics::interval::DEFAULT_CONFIDENCE;
use faxsim::record::study::MeanEstimate;

/// The number of replications to run, and the number of threads to run them on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Effort {
    /// Replications of each variation, with the seeds 1, 2, 3 and so on.
    pub(crate) replications: NonZeroU32,
    /// Number of parallel runs. This affects only the wall-clock time, not the results.
    pub(crate) threads: NonZeroUsize,
}

/// A metric's value in every replication, in seed order; `None` where a run had no observations.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Sample(pub(crate) Vec<Option<f64>>);

impl Sample {
    /// Returns the mean of the replications that have a value, with its confidence interval at
    /// `level`; `None` if no replication has a value.
    ///
    /// Every run counts equally. That is right for counts. For a fraction or a mean per fax or call,
    /// such as `calls.busy`, it gives busy runs too little weight, and so understates blocking and
    /// delay. `faxsim compare` pools those instead.
    pub(crate) fn mean(&self, level: f64) -> Option<MeanEstimate> {
        interval::mean(&self.0.iter().copied().flatten().collect::<Vec<_>>(), level)
    }
}

/// The results of one variation (a set of changes to the scenario) under one policy.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Row {
    /// The variation's name.
    pub(crate) variation: String,
    /// The policy's name.
    pub(crate) policy: String,
    /// One sample for each metric, in the order requested.
    pub(crate) samples: Vec<Sample>,
}

/// Runs every variation under every policy in `policies` and collects `metrics`. The rows are
/// ordered by variation, then by policy. Their [means](Sample::mean) are means of runs, and not
/// of all faxes or calls, so they understate blocking. `faxsim::analysis` has no such bias.
pub(crate) fn study(
    source: Source<'_>,
    variations: &[Variation],
    policies: &[&str],
    metrics: &[&str],
    effort: Effort,
) -> Result<Vec<Row>, Box<dyn Error>> {
    let design = Design::new(source, variations.to_vec(), policies, 0, metrics)?;
    let replications = effort.replications.get();
    let units: Vec<_> = (0..variations.len() as u32)
        .flat_map(|variation| {
            (1..=replications).map(move |replication| WorkUnit { variation, replication })
        })
        .collect();
    let runs = in_order::map(&units, effort.threads, |&unit| design.run(unit, &mut || true));
    let replication_values = runs.into_iter().collect::<Result<Vec<_>, _>>()?;
    let by_variation = variations.iter().zip(replication_values.chunks(replications as usize));
    let rows = by_variation.flat_map(|(variation, replication_values)| {
        policies.iter().enumerate().map(move |(policy_index, &policy)| Row {
            variation: variation.name.clone(),
            policy: policy.to_owned(),
            samples: (0..metrics.len())
                .map(|metric| {
                    Sample(replication_values.iter().map(|it| it[policy_index][metric]).collect())
                })
                .collect(),
        })
    });
    Ok(rows.collect())
}

const OFFICE: Source<'_> = Source {
    name: "office.toml",
    text: r#"
        length = "2 h"
        [lans.lan1]
        [servers.server14]
        lan = "lan1"
        [servers.server15]
        lan = "lan1"
        [clients.pc52]
        lan = "lan1"
        server = "server14"
        [facsimiles.fax57]
        lines = 9
        [documents.letter]
        pages = ["itu1"]
        [[traffic]]
        name = "out"
        from = "pc52"
        to = "fax57"
        documents = "letter"
        rate = "30 /h"
    "#,
};

fn variations() -> [Variation; 2] {
    let variation = |name: &str, set: &[&str]| Variation {
        name: name.to_owned(),
        set: set.iter().map(|&option| option.to_owned()).collect(),
    };
    [variation("as it is", &[]), variation("busier", &["out.rate=60 /h"])]
}

fn effort(replications: u32, threads: usize) -> Effort {
    Effort {
        replications: NonZeroU32::new(replications).expect("not zero"),
        threads: NonZeroUsize::new(threads).expect("not zero"),
    }
}

#[test]
fn results_do_not_depend_on_thread_count() {
    let metrics = ["offered", "outgoing.delivery_time.mean"];
    let rows =
        |threads| study(OFFICE, &variations(), &["patent"], &metrics, effort(4, threads)).unwrap();
    let single_threaded = rows(1);
    assert_ne!(single_threaded[0].samples, single_threaded[1].samples);
    assert_eq!(single_threaded, rows(3));
}

#[test]
fn every_variation_has_a_row_for_every_policy() {
    // Under "conventional", each server works alone.
    let policies = ["conventional", "patent"];
    let metrics = ["offered", "takeovers", "server15.sent", "reading_time.mean"];
    let rows = study(OFFICE, &variations(), &policies, &metrics, effort(3, 2)).unwrap();
    let names: Vec<_> =
        rows.iter().map(|row| (row.variation.as_str(), row.policy.as_str())).collect();
    let expected = [
        ("as it is", "conventional"),
        ("as it is", "patent"),
        ("busier", "conventional"),
        ("busier", "patent"),
    ];
    assert_eq!(names, expected);
    let [standalone, load_sharing, ..] = &rows[..] else { panic!("four rows") };
    // `samples` is in the order of `metrics`. Both policies run with the same random seeds, so
    // they are offered the same jobs (index 0). A takeover, in which a server sends a fax for
    // its peer, occurs only with load sharing (index 1).
    assert_eq!(load_sharing.samples[0], standalone.samples[0]);
    assert_eq!(standalone.samples[1], Sample(vec![Some(0.0); 3]));
    let takeovers = load_sharing.samples[1].mean(DEFAULT_CONFIDENCE).unwrap();
    assert!(takeovers.value > 0.0 && takeovers.interval.is_some());
    assert_eq!(load_sharing.samples[1].0.len(), 3);
    // All faxes are submitted to server14, so every fax that server15 sends (index 2) is one
    // that it took over.
    assert_eq!(
        load_sharing.samples[2].mean(DEFAULT_CONFIDENCE),
        load_sharing.samples[1].mean(DEFAULT_CONFIDENCE)
    );
    assert_eq!(
        load_sharing.samples[3].mean(DEFAULT_CONFIDENCE),
        None,
        "no fax is received, so there is no reading time"
    );
}

#[test]
fn invalid_input_is_reported_before_any_run() {
    let error_message = |option: &str, policy, metric| {
        let invalid = Variation { name: "odd".to_owned(), set: vec![option.to_owned()] };
        study(OFFICE, &[invalid], &[policy], &[metric], effort(1, 1)).unwrap_err().to_string()
    };
    let unknown_metric =
        "this scenario has no metric `server14.sen`; did you mean `server14.sent`?";
    assert_eq!(error_message("load=1", "patent", "server14.sen"), unknown_metric);
    let unknown_policy = error_message("load=1", "none", "offered");
    assert!(unknown_policy.starts_with("--set policy=none: "), "{unknown_policy}");
    let unknown_server = error_message("server99.lines=1", "patent", "offered");
    assert!(unknown_server.starts_with("--set server99.lines=1: "), "{unknown_server}");
}

#[test]
fn mean_skips_replications_without_a_value() {
    let sample = Sample(vec![Some(1.0), None, Some(3.0), Some(5.0)]);
    let mean = |mean: Option<MeanEstimate>| mean.map(|mean| (mean.count, mean.value));
    assert_eq!(mean(sample.mean(DEFAULT_CONFIDENCE)), Some((3, 3.0)));
}
