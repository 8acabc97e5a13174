//! The report of a study: who is better at what, metric by metric, and by how much.

use maud::{Markup, html};

use super::{figure, folded, head, means, page, shown};
use crate::ordering::StableSort as _;
use crate::record::conclusion::{FindingIndex, IDEAL_POLICY, is_significant};
use crate::record::metrics::{Better, is_fraction, population_suffix};
use crate::record::study::{Finding, ReplicationValues, StudyMetric, StudyPlan};
use crate::report::better::{Found, gloss, heading};
use crate::report::chart::picture::{self, Picture};
use crate::report::chart::series::{look, scale_title, with_ends};
use crate::report::comparison::{constant_value, estimate, shown_verdict};
use crate::report::figure::{Figure, Size, curves, intervals};
use crate::report::words::policy;
use crate::statistics::interval::{DEFAULT_CONFIDENCE, MeanEstimate};
use crate::statistics::significance::PairedVerdict;

/// The file that has the figures' values.
const VALUES: &str = "summary.csv";

/// Variations that are drawn one below the other, at most.
const MOST: usize = 12;

/// What the page says of where it comes from.
#[derive(Clone, Debug)]
pub struct Source {
    /// What the scenario calls itself.
    pub title: String,
    /// The scenario file's name.
    pub scenario: String,
    /// The version of the program.
    pub version: String,
    /// BLAKE3 of the scenario file.
    pub blake3: String,
    /// How many replications were made, in words.
    pub made: String,
}

/// The figures of a study: of each metric that is not the same everywhere the means, and the differences from
/// the baseline.
pub fn figures(plan: &StudyPlan, found: &[Finding]) -> Vec<Figure> {
    figures_as(Size::SCREEN, plan, found)
}

/// The same in this size.
pub fn figures_as(size: Size, plan: &StudyPlan, found: &[Finding]) -> Vec<Figure> {
    let metrics = plan.metrics.iter().enumerate();
    let of_metric = metrics.flat_map(|(number, metric)| {
        let of_metric: Vec<_> = found.iter().filter(|it| it.at[2] == number).collect();
        if constant_value(&of_metric).is_some() || of_metric.iter().all(|it| it.mean.is_none()) {
            return Vec::new();
        }
        let means = means(size, plan, number, metric, &of_metric);
        let differences = differences(size, plan, number, metric, &of_metric);
        std::iter::once(means).chain(differences).collect()
    });
    of_metric.collect()
}

/// The factor with which figures show a metric: shares are percentages.
fn factor(measured: &StudyMetric) -> f64 {
    if is_fraction(&measured.name) { 100.0 } else { 1.0 }
}

fn with_unit(measured: &StudyMetric) -> String {
    match measured.unit {
        _ if is_fraction(&measured.name) => format!("{} in %", measured.name),
        "1" => measured.name.clone(),
        unit => format!("{} in {unit}", measured.name),
    }
}

fn wanted(better: Option<Better>) -> &'static str {
    match better {
        Some(Better::Less) => ": lower is better",
        Some(Better::More) => ": higher is better",
        None => "",
    }
}

/// The finding of a variation under some rules.
fn of<'f>(found: &[&'f Finding], variation: usize, rules: usize) -> &'f Finding {
    let is_it = |finding: &&&Finding| finding.at[..2] == [variation, rules];
    found.iter().find(is_it).expect("one for each of the rules")
}

fn mean_of(finding: &Finding, metric: &StudyMetric) -> Option<[f64; 3]> {
    let MeanEstimate { value, interval, .. } = finding.mean?;
    Some(with_ends(value, interval).map(|it| it * factor(metric)))
}

fn means(
    size: Size,
    plan: &StudyPlan,
    number: usize,
    metric: &StudyMetric,
    found: &[&Finding],
) -> Figure {
    let title =
        format!("{}{}{}", metric.name, population_suffix(&metric.name), wanted(metric.better));
    let text = format!("Means of {}, by variation and policy.", metric.name);
    let names: Vec<_> = plan.rules.iter().map(|name| policy(name)).collect();
    let (svg, reading) = if let Some(scale) = plan.scale() {
        let curve = |rules: usize| {
            let points = (0..plan.variations.len()).map(|it| mean_of(of(found, it, rules), metric));
            curves::Curve { name: &names[rules], points: points.collect() }
        };
        // The baseline is the first, as in the page.
        let mut rules: Vec<_> = (0..plan.rules.len()).collect();
        rules.stable_sort_by_key(|&rules| look(plan, rules));
        let curves: Vec<_> = rules.into_iter().map(curve).collect();
        let across = scale_title(&scale);
        let axes = curves::Axes { across, values: &scale.values, up: with_unit(metric) };
        let reading = "Each point is the mean over all replications of one variation; bands are individual 95\u{a0}% \
                       confidence intervals. A difference can be significant even where bands overlap, because all \
                       policies use the same random numbers. Crosses, if any, mark exact values from theory.";
        let known = metric.exact.iter().flat_map(|exact| &exact.values);
        let known: Vec<_> = known.map(|value| value.map(|it| it * factor(metric))).collect();
        let exact =
            metric.exact.as_ref().map(|it| curves::Exact { name: &it.formula, points: &known });
        (curves::draw_as(size, &text, &axes, &curves, exact.as_ref()), reading)
    } else {
        let groups: Vec<_> = plan.variations.iter().take(MOST).enumerate().collect();
        let groups = groups.iter().map(|(variation, it)| {
            let dots = names.iter().enumerate().map(|(rules, name)| intervals::Dot {
                name,
                place: look(plan, rules),
                value: mean_of(of(found, *variation, rules), metric),
                said: "",
                full: true,
            });
            (it.name.as_str(), dots.collect())
        });
        let reading = "Dots are means over all replications; lines are individual 95\u{a0}% confidence intervals. A \
                       difference can be significant even where they overlap, because all policies use the same \
                       random numbers.";
        (
            intervals::draw_as(size, &text, &with_unit(metric), false, &groups.collect::<Vec<_>>()),
            reading,
        )
    };
    Figure { name: file_name(number, &metric.name, "means"), title, reading, svg, values: VALUES }
}

fn differences(
    size: Size,
    plan: &StudyPlan,
    number: usize,
    metric: &StudyMetric,
    found: &[&Finding],
) -> Option<Figure> {
    if plan.rules.len() == 1 {
        return None;
    }
    let names: Vec<_> = plan.rules.iter().map(|name| policy(name)).collect();
    let base = &names[plan.baseline];
    let groups = plan.variations.iter().take(MOST).enumerate().map(|(variation, it)| {
        let others = names.iter().enumerate().filter(|(rules, _)| *rules != plan.baseline);
        let dots = others.map(|(rules, name)| {
            let difference = of(found, variation, rules).difference;
            intervals::Dot {
                name,
                place: look(plan, rules),
                value: difference
                    .map(|it| with_ends(it.value, it.interval).map(|it| it * factor(metric))),
                said: difference.map_or("", |it| shown_verdict(it.verdict, metric.better)),
                full: difference.is_some_and(|it| {
                    matches!(it.verdict, PairedVerdict::More | PairedVerdict::Less)
                }),
            }
        });
        (it.name.as_str(), dots.collect())
    });
    let what = format!("{}, difference from {base}", with_unit(metric));
    let text = format!("Differences in {} from {base}.", metric.name);
    Some(Figure {
        name: file_name(number, &metric.name, "differences"),
        title: format!("{}: difference from {base}", metric.name),
        reading: "Dots are means of paired differences; lines are joint 95\u{a0}% confidence intervals. A filled dot \
                  marks a significant difference.",
        svg: intervals::draw_as(size, &text, &what, true, &groups.collect::<Vec<_>>()),
        values: VALUES,
    })
}

/// The name of a figure's file.
fn file_name(number: usize, metric: &str, what: &str) -> String {
    format!("{:02}-{metric}-{what}", number + 1)
}

/// The page of a study, with its figures.
pub fn html(plan: &StudyPlan, found: &[Finding], figures: &[Figure], source: &Source) -> String {
    report(&Found::new(plan, found), figures, &[], source)
}

/// Pictures of single runs, where these are given: at what the best rules are better, and how soon faxes arrived.
pub(crate) fn runs(found: &Found<'_>, outcomes: &[ReplicationValues]) -> Vec<(String, Picture)> {
    let plan = found.plan;
    let best = found.best().map(|(_, metric)| metric);
    let times = plan.metrics.iter().position(|metric| metric.name.ends_with("delivery_time.p95"));
    let mut metrics: Vec<_> = best.into_iter().chain(times).collect();
    metrics.dedup();
    let values = |metric: usize, rules: usize| -> Vec<f64> {
        let batches = outcomes.iter().flat_map(|outcome| outcome.chunks(plan.rules.len()));
        batches.filter_map(|batch| batch[rules][metric]).collect()
    };
    let picture = |metric: usize| {
        let values: Vec<_> = (0..plan.rules.len()).map(|rules| values(metric, rules)).collect();
        let name = file_name(metric, &plan.metrics[metric].name, "runs");
        let is_worth_it = values.iter().any(|values| values.len() > 1);
        is_worth_it.then(|| {
            let heading = found.worst_run(metric, &values);
            let picture = means::runs(found, metric, name, &values);
            (heading.unwrap_or_else(|| "Individual runs".to_owned()), picture)
        })
    };
    metrics.into_iter().filter_map(picture).collect()
}

/// The page with pictures of single runs.
pub(crate) fn report(
    found: &Found<'_>,
    figures: &[Figure],
    runs: &[(String, Picture)],
    source: &Source,
) -> String {
    let plan = found.plan;
    let title = if source.title.is_empty() { "Study" } else { &source.title };
    let [result, more] = found.sentences();
    let differ: Vec<_> =
        (0..plan.metrics.len()).filter(|&metric| found.table.varies(metric)).collect();
    let of_metric = |&metric: &usize| {
        means::means(found, metric, file_name(metric, &plan.metrics[metric].name, "means"))
    };
    let pictures: Vec<_> = differ.iter().map(of_metric).collect();
    let legend = means::legend(found);
    let usual = match plan.variations.len() {
        1 => String::new(),
        _ => format!(" with {}", plan.variations[found.conclusion.variation].name),
    };
    let about = html! {
        b { (title) }
        span { (counted(plan.rules.len(), "policy", "policies")) }
        span { (counted(plan.variations.len(), "variation", "variations")) ", " (source.made) " each" }
    };
    let body = html! {
        (head(&about, &result, &more, &[]))
        section { @if plan.rules.len() == 1 { (by_variation(found, &differ)) } @else { (told(found, &differ)) } (without_figures(plan, found.table.findings)) }
        section {
            (picture::legend(&legend))
            div.grid {
                @for it in &pictures { (shown(it, &it.title, "", &[])) }
            }
        }
        div.grid style="--min:25rem" {
            @for (heading, it) in runs { (shown(it, heading, &format!("{}. Each mark is one run{usual}.", it.title), &[])) }
        }
        section {
            @if plan.rules.len() > 1 {
                (folded(&format!("All differences from {}", found.policy(plan.baseline)), "with joint confidence intervals", &html! {
                    @for it in figures.iter().filter(|it| it.name.ends_with("-differences")) { (figure(it)) }
                    @if plan.variations.len() > MOST {
                        p.pale { "The first " (MOST) " variations are shown; " (VALUES) " has all of them." }
                    }
                }))
            }
            (folded("Method", "and data files", &html! {
                p {
                    "faxsim " (source.version) ", " (source.scenario) " (BLAKE3 "
                    (source.blake3.get(..16).unwrap_or_default()) "…), baseline " (found.policy(plan.baseline)) "; "
                    (counted(plan.comparisons(), "comparison", "comparisons")) " at a joint confidence level of "
                    (DEFAULT_CONFIDENCE * 100.0) " %. In each replication, all policies get the same traffic, pages and faults."
                }
                p { "Files: " @for (number, file) in FILES.into_iter().enumerate() {
                    @if number > 0 { ", " } a href=(file) { (file) }
                } }
            }))
        }
    };
    page(title, &body)
}

/// Variations that have a sign each in the table, at most.
const SIGNS: usize = 12;

/// Who is how good at what in the worst variation, and for each variation whether that is significantly better than the baseline.
fn told(found: &Found<'_>, metrics: &[usize]) -> Markup {
    let plan = found.plan;
    let several = plan.variations.len() > 1 && plan.variations.len() <= SIGNS;
    let sign = |variation: usize, rules: usize, metric: usize| {
        let finding = found.at(variation, rules, metric);
        let name = &plan.variations[variation].name;
        let (sign, colour, said) = match found.table.is_better(finding) {
            Some(true) => ("■", means::looks(found, rules).0, "significantly better"),
            Some(false) => ("✕", "bad", "significantly worse"),
            None if is_significant(finding) => ("■", "rest", "significantly different"),
            None if finding.difference.is_some_and(|it| it.verdict == PairedVerdict::Same) => {
                ("=", "rest", "identical")
            }
            None => ("–", "rest", "no significant difference"),
        };
        html! { span.sign.(colour) title=(format!("{name}: {said}")) { (sign) } }
    };
    let cell = |rules: usize, metric: usize| {
        html! { td {
            (mean(found, [found.conclusion.variation, rules, metric]))
            @if rules != plan.baseline { div {
                @if several { @for it in 0..plan.variations.len() { (sign(it, rules, metric)) } }
                @else { (sign(found.conclusion.variation, rules, metric)) }
            } }
        } }
    };
    let signs = if several { "One symbol per variation, in order: " } else { "" };
    html! {
        div.wide { table.full.told[plan.rules.len() <= 4] style=(format!("--n:{}", plan.rules.len())) {
            thead { tr {
                th { @if plan.variations.len() > 1 { "Worst variation: " (plan.variations[found.conclusion.variation].name) } }
                @for (rules, name) in plan.rules.iter().enumerate() { th { b { (means::mark_of(found, rules)) (policy(name)) } } }
            } }
            tbody { @for &metric in metrics { tr {
                th scope="row" {
                    @let StudyMetric { name, better, .. } = &plan.metrics[metric];
                    (heading(name))
                    span.pale {
                        @if gloss(name).is_some() { " " (name) (wanted(*better)) }
                        @else { (wanted(*better).replace(": ", " ")) }
                    }
                }
                @for rules in 0..plan.rules.len() { (cell(rules, metric)) }
            } } }
        } }
        p.pale { "Means " @if several { "of this variation" } @else { "of all runs" } ", with 95 % confidence intervals. "
            @if plan.rules.len() > 1 {
                (signs) "■ significantly better than " (found.policy(plan.baseline)) ", ✕ significantly worse, = identical, – no significant difference."
            }
            @if plan.rules.iter().any(|name| name == IDEAL_POLICY) {
                " " (IDEAL_POLICY) " is an idealised reference that pools all lines and storage at no cost. It is not a bound \
                 on every metric."
            }
        }
    }
}

/// A mean with its interval.
fn mean(found: &Found<'_>, at: FindingIndex) -> Markup {
    let Some(mean) = found.table.get(at).mean else { return html! { "-" } };
    let interval = mean.interval.filter(|it| it.low < it.high);
    html! {
        @if mean.value == 0.0 && interval.is_none() { b { "none" } " " span.pale { "in " (mean.count) " runs" } }
        @else {
            b { (found.value(at)) } " "
            @if let Some(interval) = interval { span.pale { (found.unit(at[2]).range(interval)) } }
        }
    }
}

/// The table of a single policy: a row for each variation, the worst first.
fn by_variation(found: &Found<'_>, metrics: &[usize]) -> Markup {
    let plan = found.plan;
    let mut variations: Vec<_> = (0..plan.variations.len()).collect();
    if let Some(&[.., metric]) = found.conclusion.worst.first() {
        let badness =
            |it: &usize| found.table.badness(found.at(*it, 0, metric)).unwrap_or(f64::NEG_INFINITY);
        variations.stable_sort_by(|one, other| badness(other).total_cmp(&badness(one)));
    }
    html! { @if !metrics.is_empty() {
        div.wide { table.full {
            thead { tr {
                th { "Policy " (found.policy(0)) }
                @for &metric in metrics { th { (heading(&plan.metrics[metric].name)) } }
            } }
            tbody { @for &variation in variations.iter().take(MOST) { tr {
                th scope="row" { (plan.variations[variation].name) }
                @for &metric in metrics { td { (mean(found, [variation, 0, metric])) } }
            } } }
        } }
        p.pale {
            "Means of all runs, with 95 % confidence intervals."
            @if variations.len() > MOST { " The worst " (MOST) " variations are shown; " (VALUES) " has all of them." }
        }
    } }
}

/// The files beside it.
const FILES: [&str; 4] = ["summary.csv", "summary.json", "runs.csv", "study.json"];

fn counted(count: usize, one: &str, several: &str) -> String {
    format!("{count} {}", if count == 1 { one } else { several })
}

/// The metrics that are the same in every run, in a sentence each.
fn without_figures(plan: &StudyPlan, found: &[Finding]) -> Markup {
    let same = plan.metrics.iter().enumerate().filter_map(|(number, metric)| {
        let of_metric: Vec<_> = found.iter().filter(|it| it.at[2] == number).collect();
        let [value, _] = estimate(constant_value(&of_metric)? * factor(metric), None, "");
        Some(format!("{}: {value} in every run.", with_unit(metric)))
    });
    html! { p.pale { @for sentence in same { (sentence) " " } } }
}
