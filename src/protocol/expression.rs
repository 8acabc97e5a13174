//! Expressions over whole numbers, such as `idle_lines * 1000 / lines`. They are read once, and worked out
//! as often as there are values for their names. Every one has a result, whatever the values are, in as many
//! steps as it has operators, names and numbers. It must never know what a name stands for.
//!
//! (Why no library does this: `rhai`, cut down to expressions over integers, takes 40 s of processor time to
//! build, and 30 s more for what it needs. Small ones reckon with floats.)

use std::fmt;
use std::ops::Range;

use smallvec::SmallVec;

/// An expression that has been read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Expression {
    text: String,
    /// Each takes its operands from a stack, and leaves its result there.
    steps: Vec<Step>,
}

/// What is wrong with an expression, and in which octets of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Mistake {
    /// There is no such name.
    Unknown(Range<usize>),
    /// This can't be read.
    Wrong(Range<usize>, String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Step {
    Number(i64),
    /// The value of the name with this number.
    Name(usize),
    Negate,
    Not,
    Both(Operator),
    /// The second or the third, as the first is true or not.
    Choose,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Operator {
    Or,
    And,
    Equal,
    Unequal,
    Less,
    AtMost,
    More,
    AtLeast,
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    Min,
    Max,
}

/// Operators between two operands, and how strongly they bind.
const BETWEEN: [(&str, Operator, u8); 13] = [
    ("or", Operator::Or, 1),
    ("and", Operator::And, 2),
    ("==", Operator::Equal, COMPARISON),
    ("!=", Operator::Unequal, COMPARISON),
    ("<", Operator::Less, COMPARISON),
    ("<=", Operator::AtMost, COMPARISON),
    (">", Operator::More, COMPARISON),
    (">=", Operator::AtLeast, COMPARISON),
    ("+", Operator::Add, 5),
    ("-", Operator::Subtract, 5),
    ("*", Operator::Multiply, 6),
    ("/", Operator::Divide, 6),
    ("%", Operator::Remainder, 6),
];
/// `not` binds less than a comparison, and a sign before an operand more than all.
const NOT: u8 = 3;
const COMPARISON: u8 = 4;
const SIGN: u8 = 7;

/// Functions of two operands or more.
const FUNCTIONS: [(&str, Operator); 2] = [("min", Operator::Min), ("max", Operator::Max)];

/// Signs of other languages, and what stands for them here.
const FOREIGN: [(&str, &str); 9] = [
    ("=", "=="),
    ("<>", "!="),
    ("&&", "and"),
    ("&", "and"),
    ("||", "or"),
    ("|", "or"),
    ("!", "not"),
    ("?", "if ... then ... else ..."),
    (":", "if ... then ... else ..."),
];

/// Signs of two characters.
const PAIRS: [&str; 7] = ["==", "!=", "<=", ">=", "<>", "&&", "||"];

/// An expression has so many steps at most.
const MOST_STEPS: usize = 1_000;

/// Expressions stand in one another so deep at most.
const MOST_DEPTH: u32 = 50;

impl Expression {
    /// Reads an expression; `number` is the number of a name, where it is one.
    pub(crate) fn parse(
        text: &str,
        number: &dyn Fn(&str) -> Option<usize>,
    ) -> Result<Self, Mistake> {
        let token = token_after(text, 0);
        let mut parser = Parser { text, number, token, depth: 0, steps: Vec::new() };
        parser.expression(0)?;
        match parser.word() {
            "" => {}
            ")" => return Err(parser.wrong("this `)` has no matching `(`; remove it")),
            word => {
                let missing = || format!("an operator such as + is missing before `{word}`");
                return Err(parser.foreign().unwrap_or_else(|| parser.wrong(missing())));
            }
        }
        Ok(Self { text: text.to_owned(), steps: parser.steps })
    }

    /// Whether the name with this number is in it.
    pub(super) fn speaks_of(&self, name: usize) -> bool {
        self.steps.contains(&Step::Name(name))
    }

    /// What it comes to where each name has this value, by its number.
    pub(super) fn value(&self, of: impl Fn(usize) -> i64) -> i64 {
        let mut stack = SmallVec::<[i64; 8]>::new();
        for step in &self.steps {
            let mut take = || stack.pop().unwrap_or_default();
            let result = match *step {
                Step::Number(number) => number,
                Step::Name(name) => of(name),
                Step::Negate => take().saturating_neg(),
                Step::Not => i64::from(take() == 0),
                Step::Both(operator) => {
                    let right = take();
                    operator.of(take(), right)
                }
                Step::Choose => {
                    let (otherwise, then) = (take(), take());
                    if take() == 0 { otherwise } else { then }
                }
            };
            stack.push(result);
        }
        stack.pop().unwrap_or_default()
    }
}

impl fmt::Display for Expression {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl Operator {
    /// A result that is too large is the largest number there is, and likewise for small ones.
    fn of(self, left: i64, right: i64) -> i64 {
        match self {
            Self::Or => i64::from(left != 0 || right != 0),
            Self::And => i64::from(left != 0 && right != 0),
            Self::Equal => i64::from(left == right),
            Self::Unequal => i64::from(left != right),
            Self::Less => i64::from(left < right),
            Self::AtMost => i64::from(left <= right),
            Self::More => i64::from(left > right),
            Self::AtLeast => i64::from(left >= right),
            Self::Add => left.saturating_add(right),
            Self::Subtract => left.saturating_sub(right),
            Self::Multiply => left.saturating_mul(right),
            Self::Divide if right == 0 => left.signum().saturating_mul(i64::MAX),
            Self::Divide => left.saturating_div(right),
            Self::Remainder => left.checked_rem(right).unwrap_or(0),
            Self::Min => left.min(right),
            Self::Max => left.max(right),
        }
    }
}

struct Parser<'t> {
    text: &'t str,
    number: &'t dyn Fn(&str) -> Option<usize>,
    /// What is looked at: a word, a number or a sign; nothing at the end.
    token: Range<usize>,
    depth: u32,
    steps: Vec<Step>,
}

/// Where the next token stands from an octet on.
fn token_after(text: &str, from: usize) -> Range<usize> {
    let begin = text.len() - text[from..].trim_start().len();
    let rest = &text[begin..];
    let is_of_word = |c: char| c.is_alphanumeric() || c == '_';
    let length = match rest.chars().next() {
        None => 0,
        Some('0'..='9') => rest.find(|c| !is_of_word(c) && c != '.').unwrap_or(rest.len()),
        Some(first) if is_of_word(first) => rest.find(|c| !is_of_word(c)).unwrap_or(rest.len()),
        Some(_) if PAIRS.iter().any(|pair| rest.starts_with(pair)) => 2,
        Some(first) => first.len_utf8(),
    };
    begin..begin + length
}

impl<'t> Parser<'t> {
    fn word(&self) -> &'t str {
        &self.text[self.token.clone()]
    }

    fn advance(&mut self) {
        self.token = token_after(self.text, self.token.end);
    }

    fn wrong(&self, message: impl Into<String>) -> Mistake {
        Mistake::Wrong(self.token.clone(), message.into())
    }

    /// What is wrong with a sign of another language.
    fn foreign(&self) -> Option<Mistake> {
        let (sign, here) = FOREIGN.iter().find(|(sign, _)| *sign == self.word())?;
        Some(self.wrong(format!("`{sign}` is not supported; use `{here}`")))
    }

    fn put(&mut self, step: Step) -> Result<(), Mistake> {
        if self.steps.len() >= MOST_STEPS {
            return Err(self.wrong("the expression is too long; simplify it"));
        }
        self.steps.push(step);
        Ok(())
    }

    /// Passes over this word, which has to stand here.
    fn pass(&mut self, word: &str, example: &str) -> Result<(), Mistake> {
        if self.word() != word {
            return Err(self.foreign().unwrap_or_else(|| {
                self.wrong(format!("`{word}` is missing here; write {example}"))
            }));
        }
        self.advance();
        Ok(())
    }

    /// An operand, and what follows that binds at least so strongly.
    fn expression(&mut self, least: u8) -> Result<(), Mistake> {
        self.depth += 1;
        if self.depth > MOST_DEPTH {
            return Err(self.wrong("the expression is nested too deeply; remove some parentheses"));
        }
        self.operand()?;
        let mut compared = false;
        while let Some(&(_, operator, power)) = BETWEEN.iter().find(|it| it.0 == self.word())
            && power >= least
        {
            if compared && power == COMPARISON {
                return Err(self.wrong("comparisons cannot be chained; join them with `and`"));
            }
            compared = power == COMPARISON;
            self.advance();
            self.expression(power + 1)?;
            self.put(Step::Both(operator))?;
        }
        self.depth -= 1;
        Ok(())
    }

    /// A function of two operands or more.
    fn function(&mut self, example: &str, operator: Operator) -> Result<(), Mistake> {
        self.advance();
        self.pass("(", example)?;
        self.expression(0)?;
        self.pass(",", example)?;
        self.expression(0)?;
        self.put(Step::Both(operator))?;
        while self.word() == "," {
            self.advance();
            self.expression(0)?;
            self.put(Step::Both(operator))?;
        }
        self.pass(")", example)
    }

    fn operand(&mut self) -> Result<(), Mistake> {
        const CHOICE: &str = "if ... then ... else ...";
        let word = self.word();
        if let Some(&(name, operator)) = FUNCTIONS.iter().find(|(name, _)| *name == word) {
            return self.function(&format!("{name}(a, b)"), operator);
        }
        match word {
            "-" => {
                self.advance();
                self.expression(SIGN)?;
                self.put(Step::Negate)
            }
            "not" => {
                self.advance();
                self.expression(NOT)?;
                self.put(Step::Not)
            }
            "(" => {
                self.advance();
                self.expression(0)?;
                self.pass(")", "one for each `(`")
            }
            "if" => {
                self.advance();
                self.expression(0)?;
                self.pass("then", CHOICE)?;
                self.expression(0)?;
                self.pass("else", CHOICE)?;
                self.expression(0)?;
                self.put(Step::Choose)
            }
            _ if word.starts_with(|c: char| c.is_ascii_digit()) => {
                let number = word.replace('_', "").parse().map_err(|_| {
                    self.wrong(if word.bytes().all(|c| c.is_ascii_digit() || c == b'_') {
                        format!("this number is too large; the maximum is {}", i64::MAX)
                    } else {
                        format!("`{word}` is not a whole number; use digits only, without a unit")
                    })
                })?;
                self.put(Step::Number(number))?;
                self.advance();
                Ok(())
            }
            _ if word.starts_with(|c: char| c.is_alphabetic() || c == '_')
                && !is_reserved(word) =>
            {
                let name = (self.number)(word).ok_or(Mistake::Unknown(self.token.clone()))?;
                self.put(Step::Name(name))?;
                self.advance();
                Ok(())
            }
            "" => Err(self.wrong("a name or a number is missing at the end")),
            _ => Err(self.foreign().unwrap_or_else(|| {
                self.wrong(format!("a name or a number is missing before `{word}`"))
            })),
        }
    }
}

/// Whether a word is an operator, or a part of one.
fn is_reserved(word: &str) -> bool {
    ["then", "else"].contains(&word) || BETWEEN.iter().any(|it| it.0 == word)
}

#[cfg(test)]
mod tests;
