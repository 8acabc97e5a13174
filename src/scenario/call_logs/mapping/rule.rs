//! The rules of a mapping. For each aspect of a call, the first rule that matches decides.

use std::ops::{Index, IndexMut};

use super::name_of;
use super::pattern::{Comparison, Patterns};
use crate::scenario::call_logs::input::results::CallStatus;
use crate::scenario::call_logs::input::values::{CallDirection, INCOMING, OUTGOING};

/// A question that rules answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Aspect {
    /// Whether a row is left out.
    Exclusion,
    Direction,
    /// Fax or voice.
    Kind,
    Result,
}

impl Aspect {
    pub(crate) const ALL: [Self; 4] = [Self::Exclusion, Self::Direction, Self::Kind, Self::Result];
}

/// The classification that a rule assigns to the calls that it matches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Meaning {
    Ignored,
    Direction(CallDirection),
    Fax,
    Voice,
    Result(CallStatus),
}

impl Meaning {
    pub(crate) const INCOMING: Self = Self::Direction(INCOMING);
    pub(crate) const OUTGOING: Self = Self::Direction(OUTGOING);
    pub(crate) const INTERNAL: Self = Self::Direction(CallDirection::Internal);
    pub(crate) const NAMES: [(&str, Self); 10] = [
        ("incoming", Self::INCOMING),
        ("outgoing", Self::OUTGOING),
        ("internal", Self::INTERNAL),
        ("fax", Self::Fax),
        ("voice", Self::Voice),
        ("completed", Self::Result(CallStatus::Success)),
        ("busy", Self::Result(CallStatus::Busy)),
        ("no-answer", Self::Result(CallStatus::NotReached)),
        ("failed", Self::Result(CallStatus::Failed)),
        ("ignored", Self::Ignored),
    ];

    pub(crate) fn name(self) -> &'static str {
        name_of(&Self::NAMES, &self)
    }

    pub(crate) fn aspect(self) -> Aspect {
        match self {
            Self::Ignored => Aspect::Exclusion,
            Self::Direction(_) => Aspect::Direction,
            Self::Fax | Self::Voice => Aspect::Kind,
            Self::Result(_) => Aspect::Result,
        }
    }

    /// Returns the other reading of a direction or a kind.
    pub(crate) fn opposite(self) -> Self {
        match self {
            Self::OUTGOING => Self::INCOMING,
            Self::Direction(_) => Self::OUTGOING,
            Self::Fax => Self::Voice,
            Self::Voice => Self::Fax,
            Self::Ignored | Self::Result(_) => self,
        }
    }
}

/// The authority for a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// The user's own rules come before all others.
    User,
    /// The user's answer to a guess. It takes the place of the rule with the same conditions.
    Confirmed,
    /// Derived from the user's fax numbers.
    FaxNumbers,
    /// The vendor's documentation or source.
    Vendor,
    /// The plain meaning of a word in the record.
    Record,
    /// Inferred from the whole log.
    Inferred,
    /// Inferred, although the evidence allows another reading.
    Guessed,
}

impl Origin {
    pub(crate) const NAMES: [(&str, Self); 7] = [
        ("user", Self::User),
        ("confirmed", Self::Confirmed),
        ("fax-numbers", Self::FaxNumbers),
        ("vendor", Self::Vendor),
        ("record", Self::Record),
        ("inferred", Self::Inferred),
        ("guessed", Self::Guessed),
    ];

    pub(crate) fn is_inferred(self) -> bool {
        matches!(self, Self::Inferred | Self::Guessed)
    }

    pub(crate) fn is_stated(self) -> bool {
        matches!(self, Self::Vendor | Self::Record)
    }
}

/// The property of a call that a condition tests. Most are the cells of the field of that name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Subject {
    Caller,
    /// The number that was dialled, or to which the call was passed on.
    Callee,
    /// The number at the site's end, once the direction is known.
    Own,
    Remote,
    Direction,
    LegDirection,
    Internal,
    Folder,
    Result,
    Kind,
    Application,
    Context,
    /// A device's name, or a channel without its serial number.
    CallerDevice,
    CalleeDevice,
    OwnDevice,
    /// `extension` or `trunk` if the row shows that, besides the cell of a type column.
    CallerType,
    CalleeType,
    CallerName,
    CalleeName,
    OwnName,
    Name,
    Modem,
    /// `yes` or `no`.
    Answered,
    /// For a call without a result: `nothing`, or `part` of its pages.
    Transferred,
    /// The path of the row's file, and its last part.
    File,
    /// The position of the row's table in the mapping, from 1.
    Table,
}

impl Subject {
    pub(crate) const NAMES: [(&str, Self); 26] = [
        ("caller", Self::Caller),
        ("callee", Self::Callee),
        ("own", Self::Own),
        ("remote", Self::Remote),
        ("direction", Self::Direction),
        ("leg-direction", Self::LegDirection),
        ("internal", Self::Internal),
        ("folder", Self::Folder),
        ("result", Self::Result),
        ("kind", Self::Kind),
        ("application", Self::Application),
        ("context", Self::Context),
        ("caller-device", Self::CallerDevice),
        ("callee-device", Self::CalleeDevice),
        ("own-device", Self::OwnDevice),
        ("caller-type", Self::CallerType),
        ("callee-type", Self::CalleeType),
        ("caller-name", Self::CallerName),
        ("callee-name", Self::CalleeName),
        ("own-name", Self::OwnName),
        ("name", Self::Name),
        ("modem", Self::Modem),
        ("answered", Self::Answered),
        ("transferred", Self::Transferred),
        ("file", Self::File),
        ("table", Self::Table),
    ];

    pub(crate) fn name(self) -> &'static str {
        name_of(&Self::NAMES, &self)
    }

    pub(crate) fn is_number(self) -> bool {
        matches!(self, Self::Caller | Self::Callee | Self::Own | Self::Remote)
    }

    pub(crate) fn is_name(self) -> bool {
        matches!(self, Self::CallerName | Self::CalleeName | Self::OwnName | Self::Name)
    }

    pub(crate) fn comparison(self) -> Comparison {
        match self {
            _ if self.is_number() => Comparison::PhoneNumber,
            Self::Direction | Self::Result | Self::CallerType | Self::CalleeType => {
                Comparison::Word
            }
            _ => Comparison::Text,
        }
    }

    /// Returns the condition that the subject is one of `values`.
    pub(crate) fn is(self, values: Vec<&str>) -> Condition {
        Condition {
            subject: self,
            is_negated: false,
            patterns: Patterns::of_values(self.comparison(), values),
        }
    }

    /// Returns the condition that the subject matches one of `patterns`, which must be valid.
    pub(crate) fn like(self, patterns: &[impl AsRef<str>]) -> Condition {
        patterns.iter().fold(self.is(Vec::new()), |condition, text| condition.or(text.as_ref()))
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Condition {
    pub(crate) subject: Subject,
    pub(crate) is_negated: bool,
    pub(crate) patterns: Patterns,
}

impl Condition {
    pub(crate) fn negated(self) -> Self {
        Self { is_negated: true, ..self }
    }

    /// Adds `pattern`, which must be valid.
    pub(crate) fn or(mut self, pattern: &str) -> Self {
        self.patterns.add(pattern).expect("the pattern is valid");
        self
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Rule {
    /// All must hold.
    pub(crate) conditions: Vec<Condition>,
    pub(crate) meaning: Meaning,
    pub(crate) origin: Origin,
    /// The number of calls that the rule has taken.
    pub(crate) calls: u32,
}

impl Rule {
    pub(crate) fn new(
        conditions: impl IntoIterator<Item = Condition>,
        meaning: Meaning,
        origin: Origin,
    ) -> Self {
        Self { conditions: conditions.into_iter().collect(), meaning, origin, calls: 0 }
    }

    /// Returns the patterns that the rule requires `subject` to match.
    pub(crate) fn patterns(&self, subject: Subject) -> Option<&Patterns> {
        let mut required = self.conditions.iter().filter(|condition| !condition.is_negated);
        required.find(|condition| condition.subject == subject).map(|condition| &condition.patterns)
    }

    pub(crate) fn tests(&self, subject: Subject) -> bool {
        self.patterns(subject).is_some()
    }

    /// Adds those of `conditions` whose key the rule does not have yet.
    pub(crate) fn within(mut self, conditions: &[Condition]) -> Self {
        for new in conditions {
            let key = (new.subject, new.is_negated);
            if self.conditions.iter().all(|old| (old.subject, old.is_negated) != key) {
                self.conditions.push(new.clone());
            }
        }
        self
    }
}

/// The rules for each aspect, in the order in which they are tried.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Rules([Vec<Rule>; 4]);

impl Rules {
    /// Adds `rule` at the end, or if it is the user's own, after the user's others.
    pub(crate) fn add(&mut self, rule: Rule) {
        let list = &mut self[rule.meaning.aspect()];
        let index = match rule.origin {
            Origin::User => list.partition_point(|other| other.origin == Origin::User),
            _ => list.len(),
        };
        list.insert(index, rule);
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Rule> {
        self.0.iter().flatten()
    }

    /// Puts `answer` in the place of the inferred rule with the same conditions. Returns whether
    /// there is one.
    pub(crate) fn confirm(&mut self, answer: &Rule) -> bool {
        let mut list = self[answer.meaning.aspect()].iter_mut();
        let guess =
            list.find(|rule| rule.origin.is_inferred() && rule.conditions == answer.conditions);
        guess.map(|guess| guess.clone_from(answer)).is_some()
    }

    /// Returns the number of calls whose `aspect` a rule of one of `origins` has decided.
    pub(crate) fn calls(&self, aspect: Aspect, origins: &[Origin]) -> u32 {
        self[aspect]
            .iter()
            .filter(|rule| origins.contains(&rule.origin))
            .map(|rule| rule.calls)
            .sum()
    }
}

impl Index<Aspect> for Rules {
    type Output = Vec<Rule>;

    fn index(&self, aspect: Aspect) -> &Vec<Rule> {
        &self.0[aspect as usize]
    }
}

impl IndexMut<Aspect> for Rules {
    fn index_mut(&mut self, aspect: Aspect) -> &mut Vec<Rule> {
        &mut self.0[aspect as usize]
    }
}
