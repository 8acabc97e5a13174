//! A scenario and its checks. Knows what is to be checked, never how it comes out.

use std::collections::BTreeSet;
use std::path::PathBuf;

use super::Host;
use super::find::{Found, GOLDEN, LETTERS, STORY};
use crate::ordering::CollectByInsertion as _;
use crate::record::verdict::{belongs_to_file, full_name};
use crate::scenario::{
    Comparison, Expectation, LoadedScenario, Overrides, Scenario, ScenarioError,
};

/// A scenario file with its checks.
pub(crate) struct Subject {
    /// Its path, as messages and names of checks have it.
    pub(super) file: String,
    /// Its path.
    pub(crate) path: PathBuf,
    /// The options `--set` of the command line.
    set: Vec<String>,
    /// What is in it; nothing when it is wrong.
    pub(super) loaded: Option<LoadedScenario>,
    /// The same with other values and perhaps longer, as expectations want it.
    variants: Vec<Variant>,
    /// Its checks: what it expects in its order, then its golden records.
    pub(super) cases: Vec<Case>,
}

/// A scenario as some of its expectations want it.
struct Variant {
    /// The options `--set` that make it of the file.
    set: Vec<String>,
    /// Whether it is as long as `--full` has it.
    full: bool,
    scenario: Scenario,
}

/// A claim of a scenario's.
#[derive(Clone, Copy, Debug)]
pub(super) struct About {
    /// The number of its expectation.
    pub(super) expectation: usize,
    /// Its own there; of messages, 0.
    pub(super) claim: usize,
    /// The variant that it is about.
    pub(super) variant: Option<usize>,
    /// The runs whose mean it is about; one run of the scenario's own seed when absent.
    pub(super) replications: Option<u32>,
    /// Whether the interval may not be too wide.
    pub(super) full: bool,
}

/// A check.
pub(super) struct Case {
    /// Its name among the scenario's.
    pub(super) name: String,
    /// The line in the scenario that asks for it.
    pub(super) line: Option<usize>,
    /// What is checked.
    pub(super) what: What,
}

/// What is checked.
pub(super) enum What {
    /// It can't be: the scenario has this problem.
    Nothing(ScenarioError),
    /// There is nothing, in a scenario that was named.
    NoChecks,
    /// A claim of the scenario's.
    Claim(About),
    /// That there is a fax with these messages.
    Messages(About),
    /// Its golden record.
    Golden,
    /// Its story.
    Story,
    /// Its messages.
    Letters,
}

impl Subject {
    /// Reads a scenario. One that is to be blessed and was named itself will have a golden record. With
    /// `full` what agrees with exact values is run as long as the scenario says for that. With other values than in the
    /// file there is nothing to compare with its records.
    pub(crate) fn new(
        host: &dyn Host,
        found: &Found,
        bless: bool,
        full: bool,
        set: &[String],
    ) -> Self {
        let path = found.path.clone();
        let mut subject = Self {
            file: path.display().to_string(),
            path,
            set: set.to_vec(),
            loaded: None,
            variants: Vec::new(),
            cases: Vec::new(),
        };
        match host.load(&subject.path, &Overrides { seed: None, set: set.to_vec() }) {
            Ok(loaded) => {
                let expectations = loaded.scenario.expect.iter().enumerate();
                for (number, expectation) in expectations.filter(|(_, it)| full || !it.only_full) {
                    subject.expect(host, number, expectation, &loaded, full);
                }
                subject.loaded = Some(loaded);
            }
            Err(problem) => {
                let line = problem.line();
                subject.add("scenario", line, What::Nothing(problem));
                return subject;
            }
        }
        for (ending, what) in
            [(GOLDEN, What::Golden), (STORY, What::Story), (LETTERS, What::Letters)]
        {
            let is_new = bless && found.is_named && ending == GOLDEN;
            if set.is_empty() && (is_new || subject.path.with_extension(ending).exists()) {
                subject.add(ending, None, what);
            }
        }
        if subject.cases.is_empty() && found.is_named {
            subject.add("scenario", None, What::NoChecks);
        }
        subject
    }

    /// The names of its checks among those of all files.
    pub(crate) fn names(&self) -> impl Iterator<Item = String> {
        self.cases.iter().map(|case| full_name(&self.file, &case.name))
    }

    /// Adds the checks of an expectation: for each of its rules, one for each claim and one for its messages.
    fn expect(
        &mut self,
        host: &dyn Host,
        number: usize,
        expectation: &Expectation,
        loaded: &LoadedScenario,
        full: bool,
    ) {
        let scenario = &loaded.scenario;
        let rules = expectation.rules.iter().flatten().map(|&rules| Some(rules));
        let rules: Vec<_> = rules.collect();
        for &rules in if rules.is_empty() { &[None] } else { &rules[..] } {
            let set = expectation.set.iter().cloned();
            let set: Vec<_> = set.chain(rules.map(|rules| format!("rules={rules}"))).collect();
            let with: String = expectation.set.iter().flat_map(|it| [", ", it]).collect();
            let under = rules.map_or(String::new(), |rules| format!(", under {rules}"));
            if !expectation.messages.is_empty() {
                let replications = expectation.replications;
                let about = |variant| {
                    let (expectation, claim, full) = (number, 0, false);
                    What::Messages(About { expectation, claim, variant, replications, full })
                };
                let what = self.variant(host, &set, false).map_or_else(What::Nothing, about);
                let each =
                    replications.map_or(String::new(), |of| format!(", in each of {of} runs"));
                let messages = expectation.messages.join(", then ");
                let name = format!("a fax with {messages}{each}{with}{under}");
                self.add(&name, loaded.line_of_messages(number), what);
            }
            for (claim, that) in expectation.that.iter().enumerate() {
                let full = full && that.comparison == Comparison::Agrees;
                let more = scenario.full.replications.filter(|_| full);
                let replications = more.or(expectation.replications);
                let mean = replications.map_or(String::new(), |of| format!(", mean of {of} runs"));
                let what = match self.variant(host, &set, full) {
                    Ok(variant) => {
                        let expectation = number;
                        What::Claim(About { expectation, claim, variant, replications, full })
                    }
                    Err(problem) => What::Nothing(problem),
                };
                self.add(
                    &format!("{that}{mean}{with}{under}"),
                    loaded.line_of_claim(number, claim),
                    what,
                );
            }
        }
    }

    /// The number of a variant; none for the scenario as the file has it.
    fn variant(
        &mut self,
        host: &dyn Host,
        set: &[String],
        full: bool,
    ) -> Result<Option<usize>, ScenarioError> {
        if set.is_empty() && !full {
            return Ok(None);
        }
        let is_it = |variant: &Variant| variant.set == set && variant.full == full;
        if let Some(known) = self.variants.iter().position(is_it) {
            return Ok(Some(known));
        }
        let all = [&self.set, set].concat();
        let mut scenario = host.load(&self.path, &Overrides { seed: None, set: all })?.scenario;
        if full {
            scenario.length = scenario.full.length.unwrap_or(scenario.length);
        }
        self.variants.push(Variant { set: set.to_vec(), full, scenario });
        Ok(Some(self.variants.len() - 1))
    }

    fn add(&mut self, name: &str, line: Option<usize>, what: What) {
        self.cases.push(Case { name: name.to_owned(), line, what });
    }

    /// The scenario as the file has it, or a variant.
    pub(super) fn scenario(&self, variant: Option<usize>) -> &Scenario {
        match variant {
            Some(variant) => &self.variants[variant].scenario,
            None => &self.loaded.as_ref().expect("only what is read is run").scenario,
        }
    }

    /// The options `--set` that make a variant of the file.
    pub(super) fn options(&self, variant: Option<usize>) -> Vec<String> {
        let Some(Variant { set, full, scenario }) = variant.map(|it| &self.variants[it]) else {
            return self.set.clone();
        };
        let length = full.then(|| format!("length={}", scenario.length));
        // Of several rules the last hold.
        let has_rules = set.iter().any(|option| option.starts_with("rules="));
        let given = self.set.iter().filter(|it| !(has_rules && it.starts_with("rules=")));
        given.chain(set).cloned().chain(length).collect()
    }
}

/// Keeps the checks whose names contain `filter` and are among `failed`, where those are given, and drops subjects that
/// have none left. Returns the names of all checks before that.
pub(crate) fn select(
    subjects: &mut Vec<Subject>,
    filter: Option<&str>,
    failed: Option<&BTreeSet<String>>,
) -> BTreeSet<String> {
    let names: BTreeSet<_> = subjects.iter().flat_map(Subject::names).collect_by_insertion();
    for Subject { file, loaded, cases, .. } in subjects.iter_mut() {
        // Of a file in which one that failed says something else now, all are made.
        let is_changed = |name: &String| belongs_to_file(file, name) && !names.contains(name);
        let failed = failed.filter(|failed| !failed.iter().any(is_changed));
        cases.retain(|case| {
            let name = full_name(file, &case.name);
            // Nobody knows which checks there are in a file that can't be read.
            (loaded.is_none() || filter.is_none_or(|it| name.contains(it)))
                && failed.is_none_or(|failed| failed.contains(&name))
        });
    }
    subjects.retain(|subject| !subject.cases.is_empty());
    names
}
