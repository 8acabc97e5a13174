//! Pictures of studies: means with their intervals over what is varied, and single runs side by side. A filled mark differs
//! significantly from the baseline, a hollow one does not.

use std::fmt::Write as _;

use maud::{Markup, PreEscaped, html};

use crate::ordering::StableSort as _;
use crate::record::conclusion::{IDEAL_POLICY, is_significant};
use crate::record::metrics;
use crate::record::study::SweepAxis;
use crate::report::better::{Found, heading};
use crate::report::chart::axis::ValueAxis;
use crate::report::chart::palette::SERIES;
use crate::report::chart::picture::{Picture, Sign, along, percent, stretched};
use crate::report::chart::series::{look, scale_title, value_axis, with_ends};
use crate::report::words::{self, wrapped};
use crate::statistics::interval::Interval;

/// Marks of the baseline, of others, and of the bound.
const MARKS: [&str; SERIES.len()] = [
    "M-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0z",
    "M-3-3h6v6h-6z",
    "M0-4l4 7h-8z",
    "M0 4l4-7h-8z",
    "M-4-1.5h8v3h-8z",
    "M-1.5-4h3v8h-3z",
    "M0-4.5l4 4.5l-4 4.5l-4-4.5z",
];

/// How some rules look in all pictures of a study.
pub(super) fn looks(found: &Found<'_>, rules: usize) -> (&'static str, &'static str) {
    let look = look(found.plan, rules);
    (SERIES[look].name, MARKS[look])
}

/// The mark of some rules beside their name.
pub(super) fn mark_of(found: &Found<'_>, rules: usize) -> Markup {
    html! { svg width="12" height="9" viewBox="-6 -5 12 9" aria-hidden="true" { (mark(looks(found, rules), true)) } " " }
}

fn mark((colour, path): (&str, &str), is_filled: bool) -> Markup {
    let face = if is_filled { "var(--c)" } else { "var(--bg)" };
    html! { path.(colour) d=(path) stroke="var(--c)" stroke-width="1.3" fill=(face) {} }
}

/// The rules, each with its mark, and what marks say.
pub(super) fn legend(found: &Found<'_>) -> Vec<Sign> {
    let rules =
        found.plan.rules.iter().enumerate().map(|(rules, name)| {
            Sign::centred(&mark(looks(found, rules), true), &words::policy(name))
        });
    let mut signs: Vec<_> = rules.collect();
    if signs.len() > 1 {
        let differs =
            format!("differs significantly from {}", words::policy(found.plan.baseline()));
        let any = |is_filled| mark(("ink", MARKS[0]), is_filled);
        signs.push(Sign::centred(&any(true), &differs));
        signs.push(Sign::centred(&any(false), "no significant difference"));
    }
    signs.push(Sign::face("rest", "95 % confidence interval"));
    let exact = found.plan.metrics.iter().find_map(|metric| metric.exact.as_ref());
    signs.extend(exact.map(|exact| Sign::centred(&PreEscaped(EXACT), &exact.formula)));
    signs
}

/// Variations one below the other, at most.
const MOST: usize = 12;

/// What theory knows.
const EXACT: &str = "<path class=\"l ink\" stroke-width=\"1.5\" d=\"M-4-4l8 8M4-4l-8 8\"/>";

/// How high the curves of a picture are.
const HIGH: f64 = 150.0;
/// Characters that fit into the narrowest picture.
const COLUMNS: usize = 42;
/// From one line of text to the next.
const LINE: i32 = 14;

/// The title of an axis of a metric's values.
fn value_title(found: &Found<'_>, metric: usize, what: &str) -> String {
    let name = &found.plan.metrics[metric].name;
    match found.unit(metric).name {
        "" if metrics::is_count(name) => format!("{what} (count)"),
        "" => what.to_owned(),
        unit => format!("{what} ({unit})"),
    }
}

/// A text in as many lines as it takes, the first at this height; and the height of the next line.
fn lines(text: &str, class: &str, y: i32) -> (Markup, i32) {
    let lines = wrapped(text, COLUMNS);
    let x = class.contains('m').then_some("50%");
    let drawn = html! { @for (number, line) in (0..).zip(&lines) { text class=(class) x=[x] y=(y + number * LINE) { (line) } } };
    (drawn, y + lines.len() as i32 * LINE)
}

/// The grid and the labels of a horizontal axis of values; and the height of the picture with them.
fn axis_below(axis: ValueAxis, title: &str, bottom: i32) -> (Markup, i32) {
    let ticks = axis.ticks(4);
    let (title, next) = lines(&axis.title(title), "s m", bottom + 27);
    let drawn = html! {
        @for (tick, _) in &ticks {
            @let x = percent(axis.place(*tick));
            line.g x1=(x) x2=(x) y1="14" y2=(bottom) {}
        }
        (along(bottom + 12, true, ticks.iter().map(|(tick, label)| (axis.place(*tick), label.as_str()))))
        (title)
    };
    (drawn, next - LINE + 4)
}

/// The means of one metric, in the unit in which they are shown.
struct Means<'a> {
    found: &'a Found<'a>,
    metric: usize,
    /// The size of that unit.
    size: f64,
    /// Those that are drawn.
    variations: Vec<usize>,
}

impl Means<'_> {
    /// A mean with the ends of its interval.
    fn point(&self, variation: usize, rules: usize) -> Option<[f64; 3]> {
        let mean = self.found.at(variation, rules, self.metric).mean?;
        let interval = mean.interval.map(|it| Interval { low: it.low.max(0.0), ..it });
        Some(with_ends(mean.value, interval).map(|value| value / self.size))
    }

    fn exact(&self, variation: usize) -> Option<f64> {
        Some(self.found.plan.metrics[self.metric].exact.as_ref()?.values[variation]? / self.size)
    }

    fn axis(&self) -> ValueAxis {
        let policies = 0..self.found.plan.rules.len();
        let all = self
            .variations
            .iter()
            .flat_map(|&it| policies.clone().filter_map(move |rules| self.point(it, rules)));
        let exact = self.variations.iter().filter_map(|&it| self.exact(it));
        value_axis(all, exact, true)
    }

    fn mark(&self, variation: usize, rules: usize) -> Markup {
        let is_filled = rules == self.found.plan.baseline
            || is_significant(self.found.at(variation, rules, self.metric));
        mark(looks(self.found, rules), is_filled)
    }

    /// A curve for each policy over a quantity that is varied; and the height of the picture.
    fn curves(&self, scale: &SweepAxis) -> (Markup, i32) {
        let (plan, axis) = (self.found.plan, self.axis());
        let (first, last) = (scale.values[0], scale.values[scale.values.len() - 1]);
        let x = |variation: usize| 0.01 + 0.98 * (scale.values[variation] - first) / (last - first);
        let y = |value: f64| tenth(30.0 + HIGH * (1.0 - axis.place(value)));
        let points = |rules: usize| {
            self.variations.iter().filter_map(move |&it| Some((it, self.point(it, rules)?)))
        };
        let path = |points: &mut dyn Iterator<Item = (usize, [f64; 3])>, which: usize| {
            let points =
                points.map(|(it, values)| format!("{:.0} {}", x(it) * 1_000.0, y(values[which])));
            points.collect::<Vec<_>>().join("L")
        };
        let curve = |rules: usize| {
            let (above, below) = (path(&mut points(rules), 2), path(&mut points(rules).rev(), 1));
            let dashes = (plan.rules[rules] == IDEAL_POLICY).then_some("4 3");
            let (colour, _) = looks(self.found, rules);
            html! {
                path.f.(colour) opacity=".16" d={ "M" (above) "L" (below) "z" } {}
                path.l.n.(colour) stroke-width="1.5" stroke-dasharray=[dashes] d={ "M" (path(&mut points(rules), 0)) } {}
            }
        };
        let ticks = axis.ticks(4);
        let bottom = HIGH as i32 + 34;
        let values =
            plan.variations.iter().map(|it| it.name.split_once('=').map_or("", |(_, value)| value));
        let (title, next) = lines(&scale_title(scale), "s m", bottom + 27);
        let body = html! {
            text.s y="10" { (axis.title(&value_title(self.found, self.metric, "Mean"))) }
            @for (tick, _) in &ticks { line.g x2="100%" y1=(y(*tick)) y2=(y(*tick)) {} }
            (stretched(0, bottom, 1_000, &html! { @for rules in 0..plan.rules.len() { (curve(rules)) } }))
            @for rules in 0..plan.rules.len() { @for (it, [mean, ..]) in points(rules) {
                svg x=(percent(x(it))) y=(y(mean)) overflow="visible" { (self.mark(it, rules)) }
            } }
            @for &it in &self.variations { @if let Some(exact) = self.exact(it) {
                svg x=(percent(x(it))) y=(y(exact)) overflow="visible" { (PreEscaped(EXACT)) }
            } }
            @for (tick, label) in &ticks { text.s y=(tenth(y(*tick) - 4.0)) { (label) } }
            (along(bottom + 12, true, values.enumerate().map(|(it, value)| (x(it), value))))
            (title)
        };
        (body, next - LINE + 4)
    }

    /// A row for each policy in each variation, below its whole name; and the height of the picture.
    fn rows(&self) -> (Markup, i32) {
        let (plan, axis) = (self.found.plan, self.axis());
        let x = |value: f64| percent(axis.place(value));
        let (mut rows, mut y) = (Vec::new(), 11);
        for &variation in &self.variations {
            for rules in 0..plan.rules.len() {
                let policy = &*self.found.policy(rules);
                let of_variation = (rules == 0).then(|| plan.variations[variation].name.as_str());
                if let Some(name) =
                    if plan.variations.len() == 1 { Some(policy) } else { of_variation }
                {
                    let (label, next) = lines(name, "", if rows.is_empty() { y } else { y + 8 });
                    rows.push(label);
                    y = next - 4;
                }
                rows.push(html! {
                    @if let Some([mean, low, high]) = self.point(variation, rules) {
                        line.l.(looks(self.found, rules).0) x1=(x(low)) x2=(x(high)) y1=(y) y2=(y) {}
                        svg x=(x(mean)) y=(y) overflow="visible" { (self.mark(variation, rules)) }
                    }
                    @if let Some(exact) = self.exact(variation) { svg x=(x(exact)) y=(y) overflow="visible" { (PreEscaped(EXACT)) } }
                });
                y += 11;
            }
        }
        let (below, height) = axis_below(axis, &value_title(self.found, self.metric, "Mean"), y);
        (html! { (below) @for row in rows { (row) } }, height)
    }
}

/// The means of a metric.
pub(super) fn means(found: &Found<'_>, metric: usize, name: String) -> Picture {
    let (plan, scale) = (found.plan, found.plan.scale());
    let mut variations: Vec<_> = (0..plan.variations.len()).collect();
    let mut title = heading(&plan.metrics[metric].name);
    if scale.is_none() && variations.len() > MOST {
        let badness = |&it: &usize| {
            let all = (0..plan.rules.len())
                .filter_map(|rules| found.table.badness(found.at(it, rules, metric)));
            all.fold(f64::NEG_INFINITY, f64::max)
        };
        variations.stable_sort_by(|one, other| badness(other).total_cmp(&badness(one)));
        variations.truncate(MOST);
        title = format!("{title} (the worst {MOST} variations)");
    }
    let means = Means { found, metric, size: found.unit(metric).size, variations };
    let (body, height) = scale.map_or_else(|| means.rows(), |scale| means.curves(&scale));
    let text = format!("{title}: means by variation and policy");
    Picture { name, text, title, legend: legend(found), height, body, values: "summary.csv" }
}

/// As exact as a picture needs it.
fn tenth(value: f64) -> f64 {
    libm::round(value * 10.0) / 10.0
}

/// Single runs of the worst variation: for each policy the values of a metric.
pub(super) fn runs(found: &Found<'_>, metric: usize, name: String, values: &[Vec<f64>]) -> Picture {
    let (plan, unit) = (found.plan, found.unit(metric));
    let all: Vec<_> = values.iter().flatten().map(|value| [value / unit.size; 3]).collect();
    let axis = ValueAxis::new(&all, true);
    let (mut rows, mut y) = (Vec::new(), 11);
    for (rules, values) in values.iter().enumerate() {
        let mut sorted = values.clone();
        sorted.stable_sort_by(f64::total_cmp);
        let path = sorted.iter().fold(String::new(), |mut path, value| {
            let _ = write!(path, "M{:.0} 0v13", axis.place(value / unit.size) * 1_000.0);
            path
        });
        let marks =
            html! { path.l.n.(looks(found, rules).0) stroke-width="2" opacity=".75" d=(path) {} };
        let median = sorted
            .get(sorted.len() / 2)
            .map(|it| format!(", median {}{}", unit.value(*it, None), unit.name()));
        let (label, next) =
            lines(&(found.policy(rules).into_owned() + &median.unwrap_or_default()), "", y);
        rows.push(html! { (label) (stretched(next - 9, 13, 1_000, &marks)) });
        y = next + 24;
    }
    let (below, height) =
        axis_below(axis, &value_title(found, metric, "Value of each run"), y - 12);
    let body = html! { (below) @for row in rows { (row) } };
    let title = heading(&plan.metrics[metric].name);
    let text = format!("{title}: individual runs by policy");
    Picture { name, text, title, legend: Vec::new(), height, body, values: "runs.csv" }
}
