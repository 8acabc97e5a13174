//! The options of `faxsim plot` that choose its axes, with their labels, ranges and scales.

use std::fmt::Display;

use clap::Args;

use crate::base::units::{Bytes, Span};
use crate::cli::exit::{Failure, usage};
use crate::ranking::RankedStudy;
use crate::record::alternatives::split_number;
use crate::report::figure::study::custom::AxisChoice;
use crate::report::model::Unit;
use crate::scenario::{canonical_metric_name, position_of_path, quoted_list};

#[derive(Debug, Args)]
pub(super) struct AxisArguments {
    /// The metrics to draw, separated by commas. Any metric of the runs will do, and each may have a label after a colon
    #[arg(long, value_name = "METRIC[:LABEL]", required = true)]
    y: Vec<String>,
    /// The varied key of the x axis, with any label after a colon. Default: that of the study
    #[arg(long, value_name = "KEY[:LABEL]")]
    x: Option<String>,
    /// The range of an axis, as in `late=0..50`, `"recovery_time=..2 h"` or `x=1..4`. `y` stands for all metrics; repeatable
    #[arg(long, value_name = "AXIS=LOW..HIGH")]
    range: Vec<String>,
    /// The axes that are logarithmic, separated by commas: metrics, `x` or `y`. Without a range, faxsim may choose that
    /// scale too
    #[arg(long, value_name = "AXIS")]
    log: Vec<String>,
}

/// A name, with the label that takes its place in the figure.
pub(super) struct Labelled {
    pub(super) name: String,
    pub(super) label: Option<String>,
}

impl Labelled {
    pub(super) fn parse(text: &str) -> Self {
        let (name, label) =
            text.split_once(':').map_or((text, None), |(name, label)| (name, Some(label)));
        Self { name: name.trim().to_owned(), label: label.map(|label| label.trim().to_owned()) }
    }
}

/// Returns the items of comma-separated `lists`. A label may contain a comma that a space follows.
pub(super) fn split_list(lists: &[String]) -> impl Iterator<Item = &str> {
    let mut items = Vec::new();
    for list in lists {
        let mut start = 0;
        for (position, _) in list.match_indices(',') {
            if !(list[start..position].contains(':') && list[position + 1..].starts_with(' ')) {
                items.push(&list[start..position]);
                start = position + 1;
            }
        }
        items.push(&list[start..]);
    }
    items.into_iter()
}

#[derive(Clone, Copy)]
enum Axis {
    X,
    Metric(usize),
}

impl AxisArguments {
    pub(super) fn metrics(&self) -> Vec<Labelled> {
        split_list(&self.y).map(Labelled::parse).collect()
    }

    pub(super) fn key(&self) -> Option<Labelled> {
        self.x.as_deref().map(Labelled::parse)
    }

    /// Returns the choices for the x axis, and for each metric of `study`.
    pub(super) fn resolve(
        &self,
        study: &RankedStudy<'_>,
    ) -> Result<(AxisChoice, Vec<AxisChoice>), Failure> {
        let labelled = |label| AxisChoice { label, ..AxisChoice::default() };
        let mut x = labelled(self.key().and_then(|key| key.label));
        let mut y: Vec<_> =
            self.metrics().into_iter().map(|metric| labelled(metric.label)).collect();
        for name in split_list(&self.log) {
            for axis in axes_named(study, name)
                .map_err(|message| usage(format_args!("--log {name}: {message}")))?
            {
                choice_of(axis, &mut x, &mut y).limits.is_logarithmic = true;
            }
        }
        for text in &self.range {
            let invalid = |message: &dyn Display| usage(format_args!("--range {text}: {message}"));
            let parts = text
                .split_once('=')
                .and_then(|(name, range)| Some((name, range.split_once("..")?)));
            let (name, (low, high)) =
                parts.ok_or_else(|| invalid(&"write AXIS=LOW..HIGH, such as late=0..50"))?;
            for axis in axes_named(study, name).map_err(|message| invalid(&message))? {
                let limits = &mut choice_of(axis, &mut x, &mut y).limits;
                limits.low = parse_limit(study, axis, low).map_err(|message| invalid(&message))?;
                limits.high =
                    parse_limit(study, axis, high).map_err(|message| invalid(&message))?;
                if limits.low.zip(limits.high).is_some_and(|(low, high)| low >= high) {
                    return Err(invalid(&"the lower end must be below the upper one"));
                }
                if limits.is_logarithmic
                    && limits.low.into_iter().chain(limits.high).any(|end| end <= 0.0)
                {
                    return Err(invalid(&"a logarithmic axis must start above 0"));
                }
            }
        }
        Ok((x, y))
    }
}

#[derive(Debug, thiserror::Error)]
enum AxisError {
    #[error("the figure has no such axis; it has {known}")]
    UnknownAxis { known: String },
    #[error("`{text}` does not suit this axis; write a value such as {example}")]
    UnsuitableLimit { text: String, example: String },
}

const fn choice_of<'c>(
    axis: Axis,
    x: &'c mut AxisChoice,
    y: &'c mut [AxisChoice],
) -> &'c mut AxisChoice {
    match axis {
        Axis::X => x,
        Axis::Metric(metric) => &mut y[metric],
    }
}

fn axes_named(study: &RankedStudy<'_>, name: &str) -> Result<Vec<Axis>, AxisError> {
    let name = name.trim();
    let metrics = &study.table.plan.metrics;
    let key = study.x_axis.as_ref().map(|sweep| sweep.axis.path.as_str());
    if name == "y" {
        return Ok((0..metrics.len()).map(Axis::Metric).collect());
    }
    if key.is_some_and(|key| name == "x" || position_of_path(&[key], name).is_some()) {
        return Ok(vec![Axis::X]);
    }
    if let Some(metric) = study.table.position(&canonical_metric_name(name)) {
        return Ok(vec![Axis::Metric(metric)]);
    }
    let names: Vec<_> =
        key.into_iter().chain(metrics.iter().map(|metric| metric.name.as_str())).collect();
    Err(AxisError::UnknownAxis { known: quoted_list(&names) })
}

/// Reads one end of a range, in the unit of the axis's values. An empty `text` leaves it open.
fn parse_limit(study: &RankedStudy<'_>, axis: Axis, text: &str) -> Result<Option<f64>, AxisError> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }
    let (digits, suffix) = split_number(text);
    let number = digits.parse::<f64>().ok();
    let plain = if suffix.is_empty() { number } else { None };
    let seconds = text.parse().ok().map(Span::as_secs_f64);
    let (value, example) = match axis {
        _ if plain == Some(0.0) => return Ok(plain),
        Axis::X => {
            let unit = study.x_axis.as_ref().map_or("", |sweep| sweep.axis.unit.trim());
            let in_unit = if suffix.trim() == unit { number } else { None };
            let of_time = seconds.zip(format!("1 {unit}").parse().ok().map(Span::as_secs_f64));
            (
                plain.or(in_unit).or(of_time.map(|(seconds, size)| seconds / size)),
                format!("2 {unit}"),
            )
        }
        Axis::Metric(metric) => {
            let metric = &study.table.plan.metrics[metric];
            match Unit::of_metric(&metric.name, metric.unit) {
                Unit::Seconds => (seconds, "30 min".to_owned()),
                Unit::Bytes => {
                    (text.parse().ok().map(|bytes: Bytes| bytes.get() as f64), "20 MiB".to_owned())
                }
                Unit::Fraction if suffix.trim() == "%" => {
                    (number.map(|percent| percent / 100.0), "90 %".to_owned())
                }
                Unit::Fraction => (plain.filter(|fraction| *fraction <= 1.0), "90 %".to_owned()),
                Unit::Count | Unit::Other(_) => (plain, "2".to_owned()),
            }
        }
    };
    value.map(Some).ok_or_else(|| AxisError::UnsuitableLimit {
        text: text.to_owned(),
        example: example.trim().to_owned(),
    })
}
