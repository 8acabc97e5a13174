//! Many runs of one scenario, and what they say together: its variations, under several rules,
//! each replicated with the same seeds, so that all meet the same arrivals, pages and faults.
//! Knows no files and no screens.

pub(crate) mod answer;
pub mod busy_hour;
pub(crate) mod criteria;
pub mod design;
pub(crate) mod erlang_sizing;
mod error;
pub mod findings;
pub mod in_order;
pub(crate) mod lan_load;
pub mod offered;
pub(crate) mod sampling;
pub mod sizing;
mod source;
pub mod stopping;
pub mod theory;
pub mod warm_up;
pub mod workers;

use std::num::{NonZeroU32, NonZeroUsize};

use design::{Design, Unit};
pub use error::Trouble;
pub use source::Source;

pub use crate::record::study::Variation;
use crate::statistics::interval::{self, MeanEstimate};

/// How much is run, and by how many at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Effort {
    /// Runs of each variation, with the seeds 1, 2, 3 and so on.
    pub replications: NonZeroU32,
    /// Runs at the same time. They change nothing but how long it takes.
    pub threads: NonZeroUsize,
}

/// Who stops these runs.
const NOBODY: &str = "nobody stops it";

/// A metric's value in every replication, by seed; `None` where there was nothing to take it from.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample(pub Vec<Option<f64>>);

impl Sample {
    /// The mean of those replications that have a value, with its interval; `None` if none has.
    pub fn mean(&self, level: f64) -> Option<MeanEstimate> {
        interval::mean(&self.0.iter().copied().flatten().collect::<Vec<_>>(), level)
    }
}

/// What came of one variation under one set of rules.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// The variation's name.
    pub variation: String,
    /// The rules' name.
    pub rules: String,
    /// The metrics, in the order in which they were asked for.
    pub samples: Vec<Sample>,
}

/// Runs every variation under every one of these rules, and takes these metrics: variation by
/// variation, in the order of the rules.
pub fn study(
    source: Source<'_>,
    variations: &[Variation],
    rules: &[&str],
    metrics: &[&str],
    effort: Effort,
) -> Result<Vec<Row>, Trouble> {
    let design = Design::new(source, variations.to_vec(), rules, 0, metrics)?;
    let replications = effort.replications.get();
    let units: Vec<_> = (0..variations.len() as u32)
        .flat_map(|variation| {
            (1..=replications).map(move |replication| Unit { variation, replication })
        })
        .collect();
    let outcomes = in_order::map(&units, effort.threads, |&unit| {
        design.run(unit, &mut || true).expect(NOBODY)
    });
    let of_each = variations.iter().zip(outcomes.chunks(replications as usize));
    let rows = of_each.flat_map(|(variation, outcomes)| {
        rules.iter().enumerate().map(move |(under, &rules)| Row {
            variation: variation.name.clone(),
            rules: rules.to_owned(),
            samples: (0..metrics.len())
                .map(|metric| Sample(outcomes.iter().map(|it| it[under][metric]).collect()))
                .collect(),
        })
    });
    Ok(rows.collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::statistics::interval::DEFAULT_CONFIDENCE;

    const OFFICE: Source<'_> = Source {
        name: "office.toml",
        text: r#"
            length = "2 h"
            [lans.lan1]
            [servers.server14]
            lan = "lan1"
            [servers.server15]
            lan = "lan1"
            [terminals.pc52]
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
    fn threads_change_nothing() {
        let metrics = ["offered", "outgoing.delivery_time.mean"];
        let rows = |threads| {
            study(OFFICE, &variations(), &["seed"], &metrics, effort(4, threads)).unwrap()
        };
        let one = rows(1);
        assert_ne!(one[0].samples, one[1].samples);
        assert_eq!(one, rows(3));
    }

    #[test]
    fn every_variation_has_a_row_under_every_rules() {
        let rules = ["conventional", "seed"];
        let metrics = ["offered", "takeovers", "server15.sent", "reading_time.mean"];
        let rows = study(OFFICE, &variations(), &rules, &metrics, effort(3, 2)).unwrap();
        let names: Vec<_> =
            rows.iter().map(|row| (row.variation.as_str(), row.rules.as_str())).collect();
        let expected = [
            ("as it is", "conventional"),
            ("as it is", "seed"),
            ("busier", "conventional"),
            ("busier", "seed"),
        ];
        assert_eq!(names, expected);
        let [alone, together, ..] = &rows[..] else { panic!("four rows") };
        // The same seeds bring the same jobs; only those who know peers are helped.
        assert_eq!(together.samples[0], alone.samples[0]);
        assert_eq!(alone.samples[1], Sample(vec![Some(0.0); 3]));
        let taken_over = together.samples[1].mean(DEFAULT_CONFIDENCE).unwrap();
        assert!(taken_over.value > 0.0 && taken_over.interval.is_some());
        assert_eq!(together.samples[1].0.len(), 3);
        assert_eq!(
            together.samples[2].mean(DEFAULT_CONFIDENCE),
            together.samples[1].mean(DEFAULT_CONFIDENCE)
        );
        assert_eq!(
            together.samples[3].mean(DEFAULT_CONFIDENCE),
            None,
            "nothing is received, so nothing read"
        );
    }

    #[test]
    fn what_is_wrong_is_said_before_anything_runs() {
        let trouble = |set: &str, rules, metric| {
            let odd = Variation { name: "odd".to_owned(), set: vec![set.to_owned()] };
            study(OFFICE, &[odd], &[rules], &[metric], effort(1, 1)).unwrap_err().to_string()
        };
        let no_metric = "this scenario has no metric `server14.sen`; did you mean `server14.sent`?";
        assert_eq!(trouble("load=1", "seed", "server14.sen"), no_metric);
        let no_rules = trouble("load=1", "none", "offered");
        assert!(no_rules.starts_with("--set rules=none: "), "{no_rules}");
        let no_part = trouble("server99.lines=1", "seed", "offered");
        assert!(no_part.starts_with("--set server99.lines=1: "), "{no_part}");
    }

    #[test]
    fn a_replication_without_a_value_is_left_out() {
        let one = Sample(vec![Some(1.0), None, Some(3.0), Some(5.0)]);
        let mean = |mean: Option<MeanEstimate>| mean.map(|mean| (mean.count, mean.value));
        assert_eq!(mean(one.mean(DEFAULT_CONFIDENCE)), Some((3, 3.0)));
    }
}
