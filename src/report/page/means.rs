//! Responsive charts for the study page: means with confidence intervals by variation, and the
//! values of individual runs. A policy's marker is filled if its mean differs significantly from
//! that of the baseline policy, and hollow otherwise. The baseline's own marker is always filled.
//!
//! The parameters `policy`, `variation` and `metric` are indices into the study's plan, whose field
//! `rules` lists the policies. The abbreviated CSS classes are explained in `chart::svg`.

use std::fmt::Write as _;

use maud::{Markup, PreEscaped, html};

use crate::ordering::StableSort as _;
use crate::record::conclusion::{FindingIndex, is_significant};
use crate::record::metrics::{self, MetricSpec};
use crate::record::study::SweepAxis;
use crate::report::chart::axis::ValueAxis;
use crate::report::chart::palette::SERIES;
use crate::report::chart::series::{
    dashes, marker_offsets, style_index, sweep_axis_title, value_axis, with_bounds,
};
use crate::report::chart::svg::{LegendEntry, SvgChart, css_percent, label_row, stretch_to_width};
use crate::report::conclusion::{StudySummary, metric_heading};
use crate::report::format::{self, wrap};
use crate::statistics::interval::Interval;

/// The SVG paths of the markers: the baseline, five other policies, and the idealised reference
/// policy.
const MARKER_PATHS: [&str; SERIES.len()] = [
    "M-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0z",
    "M-3-3h6v6h-6z",
    "M0-4l4 7h-8z",
    "M0 4l4-7h-8z",
    "M-4-1.5h8v3h-8z",
    "M-1.5-4h3v8h-3z",
    "M0-4.5l4 4.5l-4 4.5l-4-4.5z",
];

/// Returns the colour class and marker path that `policy` has in all charts of a study.
pub(super) fn policy_style(
    summary: &StudySummary<'_>,
    policy: usize,
) -> (&'static str, &'static str) {
    let index = style_index(summary.plan, policy);
    (SERIES[index].name, MARKER_PATHS[index])
}

/// Renders the marker of `policy` as an inline icon, for use beside its name.
pub(super) fn policy_marker(summary: &StudySummary<'_>, policy: usize) -> Markup {
    html! { svg width="12" height="9" viewBox="-6 -5 12 9" aria-hidden="true" { (render_marker(policy_style(summary, policy), true)) } " " }
}

fn render_marker((colour, path): (&str, &str), is_filled: bool) -> Markup {
    let fill = if is_filled { "var(--c)" } else { "var(--bg)" };
    html! { path.(colour) d=(path) stroke="var(--c)" stroke-width="1.3" fill=(fill) {} }
}

/// Returns the legend: a marker for each policy, followed by the meanings of the other symbols.
pub(super) fn legend(summary: &StudySummary<'_>) -> Vec<LegendEntry> {
    let policies = summary.plan.rules.iter().enumerate().map(|(policy, name)| {
        LegendEntry::centred(
            &render_marker(policy_style(summary, policy), true),
            &format::policy_name(name),
        )
    });
    let mut entries: Vec<_> = policies.collect();
    if entries.len() > 1 {
        let significant_label =
            format!("differs significantly from {}", format::policy_name(summary.plan.baseline()));
        let neutral_marker = |is_filled| render_marker(("ink", MARKER_PATHS[0]), is_filled);
        entries.push(LegendEntry::centred(&neutral_marker(true), &significant_label));
        entries.push(LegendEntry::centred(&neutral_marker(false), "no significant difference"));
    }
    entries.push(LegendEntry::swatch("rest", "95 % confidence interval"));
    let exact = summary.plan.metrics.iter().find_map(|metric| metric.exact.as_ref());
    entries
        .extend(exact.map(|exact| LegendEntry::centred(&PreEscaped(EXACT_MARKER), &exact.formula)));
    entries
}

/// The maximum number of variations shown as rows.
const MAX_VARIATIONS: usize = 12;

/// The cross that marks an exact value from theory.
const EXACT_MARKER: &str = "<path class=\"l ink\" stroke-width=\"1.5\" d=\"M-4-4l8 8M4-4l-8 8\"/>";

/// The height of a line chart's plot area, in pixels.
const PLOT_HEIGHT: f64 = 150.0;
/// The number of characters that fit into the narrowest chart.
const WRAP_COLUMNS: usize = 42;
/// The distance between consecutive lines of text, in pixels.
const LINE_HEIGHT: i32 = 14;

/// Returns the axis title `quantity` followed by the unit of `metric`.
fn value_title(summary: &StudySummary<'_>, metric: usize, quantity: &str) -> String {
    let name = &summary.plan.metrics[metric].name;
    match summary.display_unit(metric).name {
        "" if metrics::is_count(name) => format!("{quantity} (count)"),
        "" => quantity.to_owned(),
        unit => format!("{quantity} ({unit})"),
    }
}

/// Renders `text` in wrapped lines starting at `y`. The lines are centred in the chart if `class`
/// includes the CSS class `m` (middle). Also returns the y coordinate of the next line.
fn wrapped_text(text: &str, class: &str, y: i32) -> (Markup, i32) {
    let lines = wrap(text, WRAP_COLUMNS);
    let x = class.contains('m').then_some("50%");
    let markup = html! { @for (index, line) in (0..).zip(&lines) { text class=(class) x=[x] y=(y + index * LINE_HEIGHT) { (line) } } };
    (markup, y + lines.len() as i32 * LINE_HEIGHT)
}

/// Renders the grid, labels and title of a horizontal value axis at `bottom`. Also returns the
/// chart's total height.
fn horizontal_axis(axis: ValueAxis, title: &str, bottom: i32) -> (Markup, i32) {
    let ticks = axis.ticks(4);
    let (title, next_y) = wrapped_text(&axis.title(title), "s m", bottom + 27);
    let markup = html! {
        @for (tick, _) in &ticks {
            @let x = css_percent(axis.position(*tick));
            line.g x1=(x) x2=(x) y1="14" y2=(bottom) {}
        }
        (label_row(bottom + 12, true, ticks.iter().map(|(tick, label)| (axis.position(*tick), label.as_str()))))
        (title)
    };
    (markup, next_y - LINE_HEIGHT + 4)
}

/// Plots the means of one metric, converted to its display unit.
struct MeansPlot<'a> {
    summary: &'a StudySummary<'a>,
    metric: usize,
    /// The size of the display unit, by which raw values are divided.
    unit_size: f64,
    /// The indices of the variations to draw.
    variations: Vec<usize>,
}

impl MeansPlot<'_> {
    /// Returns a mean and its confidence interval as `[mean, low, high]`, in the display unit. A
    /// negative lower bound is raised to zero.
    fn point(&self, variation: usize, policy: usize) -> Option<[f64; 3]> {
        self.point_of([variation, policy, self.metric])
    }

    fn point_of(&self, at: FindingIndex) -> Option<[f64; 3]> {
        let mean = self.summary.table.get(at).mean?;
        let interval = mean.interval.map(|it| Interval { low: it.low.max(0.0), ..it });
        Some(with_bounds(mean.value, interval).map(|value| value / self.unit_size))
    }

    /// Returns the exact value from theory in `variation`, if it is known.
    fn exact(&self, variation: usize) -> Option<f64> {
        Some(
            self.summary.plan.metrics[self.metric].exact.as_ref()?.values[variation]?
                / self.unit_size,
        )
    }

    /// Returns a value axis for the means, confidence intervals and exact values to be drawn.
    fn axis(&self) -> ValueAxis {
        let (plan, mut means) = (self.summary.plan, Vec::new());
        // The same metric of several servers gets the same axis.
        let spec =
            |metric: usize| MetricSpec::find(&plan.metrics[metric].name).map(|it| it.metric.name);
        let is_of_server = spec(self.metric).is_some_and(|name| name.starts_with("SERVER."));
        let is_on_axis =
            |it: &usize| *it == self.metric || is_of_server && spec(*it) == spec(self.metric);
        for metric in (0..plan.metrics.len()).filter(is_on_axis) {
            for &variation in &self.variations {
                means.extend(
                    (0..plan.rules.len()).filter_map(|it| self.point_of([variation, it, metric])),
                );
            }
        }
        let exact = self.variations.iter().filter_map(|&variation| self.exact(variation));
        value_axis(means.into_iter(), exact)
    }

    fn marker(&self, variation: usize, policy: usize) -> Markup {
        let is_filled = policy == self.summary.plan.baseline
            || is_significant(self.summary.finding(variation, policy, self.metric));
        render_marker(policy_style(self.summary, policy), is_filled)
    }

    /// Renders a curve for each policy against the varied parameter. Also returns the chart's
    /// height.
    fn render_curves(&self, sweep: &SweepAxis) -> (Markup, i32) {
        let (plan, axis) = (self.summary.plan, self.axis());
        let (first, last) = (sweep.values[0], sweep.values[sweep.values.len() - 1]);
        let x = |variation: usize| 0.11 + 0.84 * (sweep.values[variation] - first) / (last - first);
        let y = |value: f64| round_to_tenth(30.0 + PLOT_HEIGHT * (1.0 - axis.position(value)));
        let points = |policy: usize| {
            self.variations
                .iter()
                .filter_map(move |&variation| Some((variation, self.point(variation, policy)?)))
        };
        // `value_index` selects the mean (0), the lower bound (1) or the upper bound (2).
        let path = |points: &mut dyn Iterator<Item = (usize, [f64; 3])>, value_index: usize| {
            let points = points.map(|(variation, values)| {
                format!("{:.0} {}", x(variation) * 1_000.0, y(values[value_index]))
            });
            points.collect::<Vec<_>>().join("L")
        };
        let curve = |policy: usize| {
            let (upper, lower) = (path(&mut points(policy), 2), path(&mut points(policy).rev(), 1));
            let dashes =
                dashes(style_index(plan, policy)).map(|[dash, gap]| format!("{dash} {gap}"));
            let (colour, _) = policy_style(self.summary, policy);
            html! {
                path.f.(colour) opacity=".16" d={ "M" (upper) "L" (lower) "z" } {}
                path.l.n.(colour) stroke-width="1.5" stroke-dasharray=[dashes] d={ "M" (path(&mut points(policy), 0)) } {}
            }
        };
        let ticks = axis.ticks(4);
        let bottom = PLOT_HEIGHT as i32 + 34;
        // In a sweep, variations are named `parameter=value`.
        let x_labels = plan
            .variations
            .iter()
            .map(|variation| variation.name.split_once('=').map_or("", |(_, value)| value));
        let (title, next_y) = wrapped_text(&sweep_axis_title(sweep), "s m", bottom + 27);
        let body = html! {
            text.s y="10" { (axis.title(&value_title(self.summary, self.metric, "Mean"))) }
            @for (tick, _) in &ticks { line.g x2="100%" y1=(y(*tick)) y2=(y(*tick)) {} }
            (stretch_to_width(0, bottom, 1_000, &html! { @for policy in 0..plan.rules.len() { (curve(policy)) } }))
            @for &variation in &self.variations {
                @let heights: Vec<_> = (0..plan.rules.len()).map(|it| Some(y(self.point(variation, it)?[0]))).collect();
                @for (policy, offset) in marker_offsets(&heights).into_iter().enumerate() { @if let Some(height) = heights[policy] {
                    svg x=(css_percent(x(variation))) y=(height) overflow="visible" {
                        g transform=[(offset != 0.0).then(|| format!("translate({offset})"))] { (self.marker(variation, policy)) }
                    }
                } }
            }
            @for &variation in &self.variations { @if let Some(exact) = self.exact(variation) {
                svg x=(css_percent(x(variation))) y=(y(exact)) overflow="visible" { (PreEscaped(EXACT_MARKER)) }
            } }
            @for (tick, label) in &ticks { text.s y=(round_to_tenth(y(*tick) - 4.0)) { (label) } }
            (label_row(bottom + 12, true, x_labels.enumerate().map(|(variation, value)| (x(variation), value))))
            (title)
        };
        (body, next_y - LINE_HEIGHT + 4)
    }

    /// Renders a row for each policy in each variation. Each variation's rows appear under its
    /// name. If there is only one variation, each row appears under its policy's name instead. Also
    /// returns the chart's height.
    fn render_rows(&self) -> (Markup, i32) {
        let (plan, axis) = (self.summary.plan, self.axis());
        let x = |value: f64| css_percent(axis.position(value));
        let (mut rows, mut y) = (Vec::new(), 11);
        for &variation in &self.variations {
            for policy in 0..plan.rules.len() {
                let policy_name = &*self.summary.policy_name(policy);
                let variation_name =
                    (policy == 0).then(|| plan.variations[variation].name.as_str());
                if let Some(name) =
                    if plan.variations.len() == 1 { Some(policy_name) } else { variation_name }
                {
                    let (label, next_y) =
                        wrapped_text(name, "", if rows.is_empty() { y } else { y + 8 });
                    rows.push(label);
                    y = next_y - 4;
                }
                rows.push(html! {
                    @if let Some([mean, low, high]) = self.point(variation, policy) {
                        line.l.(policy_style(self.summary, policy).0) x1=(x(low)) x2=(x(high)) y1=(y) y2=(y) {}
                        svg x=(x(mean)) y=(y) overflow="visible" { (self.marker(variation, policy)) }
                    }
                    @if let Some(exact) = self.exact(variation) { svg x=(x(exact)) y=(y) overflow="visible" { (PreEscaped(EXACT_MARKER)) } }
                });
                y += 11;
            }
        }
        let (x_axis, height) =
            horizontal_axis(axis, &value_title(self.summary, self.metric, "Mean"), y);
        (html! { (x_axis) @for row in rows { (row) } }, height)
    }
}

/// Returns the chart of the means of `metric`, with `name` as its file name. The chart has curves
/// if the study sweeps one numeric parameter. Otherwise it has rows, for at most the
/// [`MAX_VARIATIONS`] worst variations.
pub(super) fn means_chart(summary: &StudySummary<'_>, metric: usize, name: String) -> SvgChart {
    let (plan, sweep) = (summary.plan, summary.plan.scale());
    let mut variations: Vec<_> = (0..plan.variations.len()).collect();
    let mut title = metric_heading(&plan.metrics[metric].name);
    if sweep.is_none() && variations.len() > MAX_VARIATIONS {
        let badness = |&variation: &usize| {
            let per_policy = (0..plan.rules.len()).filter_map(|policy| {
                summary.table.badness(summary.finding(variation, policy, metric))
            });
            per_policy.fold(f64::NEG_INFINITY, f64::max)
        };
        variations.stable_sort_by(|a, b| badness(b).total_cmp(&badness(a)));
        variations.truncate(MAX_VARIATIONS);
        title = format!("{title} (the worst {MAX_VARIATIONS} variations)");
    }
    let plot =
        MeansPlot { summary, metric, unit_size: summary.display_unit(metric).size, variations };
    let (body, height) =
        sweep.map_or_else(|| plot.render_rows(), |sweep| plot.render_curves(&sweep));
    let alt_text = format!("{title}: means by variation and policy");
    SvgChart {
        name,
        alt_text,
        title,
        legend: legend(summary),
        height,
        body,
        data_file: "summary.csv",
    }
}

/// Rounds a coordinate to one decimal, which is precise enough for display.
fn round_to_tenth(value: f64) -> f64 {
    libm::round(value * 10.0) / 10.0
}

/// Returns a strip plot of `metric` in the individual runs of the study's worst variation, with
/// `name` as its file name. `values` holds, for each policy, the metric's value in each run.
pub(super) fn runs_chart(
    summary: &StudySummary<'_>,
    metric: usize,
    name: String,
    values: &[Vec<f64>],
) -> SvgChart {
    let (plan, unit) = (summary.plan, summary.display_unit(metric));
    // The axis expects `[value, low, high]`, but a single run has no interval.
    let points: Vec<_> = values.iter().flatten().map(|value| [value / unit.size; 3]).collect();
    let axis = ValueAxis::new(&points, true);
    let (mut rows, mut y) = (Vec::new(), 11);
    for (policy, policy_values) in values.iter().enumerate() {
        let mut sorted = policy_values.clone();
        sorted.stable_sort_by(f64::total_cmp);
        let path = sorted.iter().fold(String::new(), |mut path, value| {
            let _ = write!(path, "M{:.0} 0v13", axis.position(value / unit.size) * 1_000.0);
            path
        });
        let strip = html! { path.l.n.(policy_style(summary, policy).0) stroke-width="2" opacity=".75" d=(path) {} };
        let median_suffix = sorted
            .get(sorted.len() / 2)
            .map(|it| format!(", median {}{}", unit.format_value(*it, None), unit.suffix()));
        let (label, next_y) = wrapped_text(
            &(summary.policy_name(policy).into_owned() + &median_suffix.unwrap_or_default()),
            "",
            y,
        );
        rows.push(html! { (label) (stretch_to_width(next_y - 9, 13, 1_000, &strip)) });
        y = next_y + 24;
    }
    let (x_axis, height) =
        horizontal_axis(axis, &value_title(summary, metric, "Value of each run"), y - 12);
    let body = html! { (x_axis) @for row in rows { (row) } };
    let title = metric_heading(&plan.metrics[metric].name);
    let alt_text = format!("{title}: individual runs by policy");
    SvgChart { name, alt_text, title, legend: Vec::new(), height, body, data_file: "runs.csv" }
}
