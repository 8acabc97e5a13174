//! Parses and evaluates integer expressions such as `idle_lines * 1000 / lines`.
//!
//! An expression is compiled once to instructions for a stack machine, one per operator, variable
//! or number. Evaluation never fails. The caller defines the variables.
//!
//! No library fits: `rhai`, even reduced to integer expressions, takes 40 s of CPU time to build
//! plus 30 s for its dependencies, and the small crates use floating point.

use std::fmt;
use std::ops::Range;

use smallvec::SmallVec;

/// A parsed expression.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Expression {
    text: String,
    /// The expression in postfix order. Each instruction pops its operands and pushes its result.
    instructions: Vec<Instruction>,
}

/// A parse error, with its byte range in the source text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ExpressionError {
    UnknownVariable(Range<usize>),
    /// A syntax error, with its message.
    Syntax(Range<usize>, String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Instruction {
    Number(i64),
    /// Pushes the value of the variable with this index.
    Variable(usize),
    Negate,
    Not,
    Binary(Operator),
    /// Pops a condition and two values, and pushes the first value if the condition is nonzero,
    /// otherwise the second.
    IfElse,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Operator {
    Or,
    And,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    Min,
    Max,
}

/// The infix operators and their precedence. A higher value binds more tightly.
const INFIX_OPERATORS: [(&str, Operator, u8); 13] = [
    ("or", Operator::Or, 1),
    ("and", Operator::And, 2),
    ("==", Operator::Equal, COMPARISON_PRECEDENCE),
    ("!=", Operator::NotEqual, COMPARISON_PRECEDENCE),
    ("<", Operator::Less, COMPARISON_PRECEDENCE),
    ("<=", Operator::LessOrEqual, COMPARISON_PRECEDENCE),
    (">", Operator::Greater, COMPARISON_PRECEDENCE),
    (">=", Operator::GreaterOrEqual, COMPARISON_PRECEDENCE),
    ("+", Operator::Add, 5),
    ("-", Operator::Subtract, 5),
    ("*", Operator::Multiply, 6),
    ("/", Operator::Divide, 6),
    ("%", Operator::Remainder, 6),
];
/// `not` binds less tightly than a comparison, and unary minus binds most tightly.
const NOT_PRECEDENCE: u8 = 3;
const COMPARISON_PRECEDENCE: u8 = 4;
const NEGATION_PRECEDENCE: u8 = 7;

/// Functions that take two or more arguments.
const FUNCTIONS: [(&str, Operator); 2] = [("min", Operator::Min), ("max", Operator::Max)];

/// Operators from other languages, each with the replacement to suggest.
const UNSUPPORTED_OPERATORS: [(&str, &str); 9] = [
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

const TWO_CHAR_TOKENS: [&str; 7] = ["==", "!=", "<=", ">=", "<>", "&&", "||"];

const MAX_INSTRUCTIONS: usize = 1_000;

const MAX_NESTING_DEPTH: u32 = 50;

impl Expression {
    /// Parses `text`. `resolve` maps a variable name to its index, or to `None` if the name is
    /// unknown.
    pub(crate) fn parse(
        text: &str,
        resolve: &dyn Fn(&str) -> Option<usize>,
    ) -> Result<Self, ExpressionError> {
        let token = token_after(text, 0);
        let mut parser = Parser { text, resolve, token, depth: 0, instructions: Vec::new() };
        parser.parse_expression(0)?;
        match parser.token_text() {
            "" => {}
            ")" => return Err(parser.syntax_error("this `)` has no matching `(`; remove it")),
            token_text => {
                let missing_operator_message =
                    || format!("an operator such as + is missing before `{token_text}`");
                return Err(parser
                    .unsupported_operator_error()
                    .unwrap_or_else(|| parser.syntax_error(missing_operator_message())));
            }
        }
        Ok(Self { text: text.to_owned(), instructions: parser.instructions })
    }

    /// Whether the expression uses the variable with this index.
    pub(super) fn uses_variable(&self, index: usize) -> bool {
        self.instructions.contains(&Instruction::Variable(index))
    }

    pub(super) fn division_count(&self) -> usize {
        self.instructions.iter().filter(|&&it| it == Instruction::Binary(Operator::Divide)).count()
    }

    /// Evaluates the expression. `value_of` returns the value of a variable, given its index.
    /// `on_division` gets the operands of every division, even in a branch that is not taken.
    pub(super) fn evaluate(
        &self,
        value_of: impl Fn(usize) -> i64,
        mut on_division: impl FnMut(i64, i64),
    ) -> i64 {
        let mut stack = SmallVec::<i64, 8>::new();
        for instruction in &self.instructions {
            let mut pop = || stack.pop().unwrap_or_default();
            let result = match *instruction {
                Instruction::Number(number) => number,
                Instruction::Variable(index) => value_of(index),
                Instruction::Negate => pop().saturating_neg(),
                Instruction::Not => i64::from(pop() == 0),
                Instruction::Binary(operator) => {
                    let right = pop();
                    let left = pop();
                    if operator == Operator::Divide {
                        on_division(left, right);
                    }
                    operator.apply(left, right)
                }
                Instruction::IfElse => {
                    let otherwise = pop();
                    let then = pop();
                    if pop() == 0 { otherwise } else { then }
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
    /// Applies the operator. Results saturate on overflow. Division by zero saturates according to
    /// the sign of `left` (0 / 0 is 0), and the remainder of a division by zero is 0.
    fn apply(self, left: i64, right: i64) -> i64 {
        match self {
            Self::Or => i64::from(left != 0 || right != 0),
            Self::And => i64::from(left != 0 && right != 0),
            Self::Equal => i64::from(left == right),
            Self::NotEqual => i64::from(left != right),
            Self::Less => i64::from(left < right),
            Self::LessOrEqual => i64::from(left <= right),
            Self::Greater => i64::from(left > right),
            Self::GreaterOrEqual => i64::from(left >= right),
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
    resolve: &'t dyn Fn(&str) -> Option<usize>,
    /// The byte range of the current token, which is empty at the end of the input.
    token: Range<usize>,
    /// The current nesting depth of `parse_expression` calls.
    depth: u32,
    instructions: Vec<Instruction>,
}

/// Returns the byte range of the first token at or after the offset `from`.
fn token_after(text: &str, from: usize) -> Range<usize> {
    let start = text.len() - text[from..].trim_start().len();
    let rest = &text[start..];
    let is_word_char = |c: char| c.is_alphanumeric() || c == '_';
    let length = match rest.chars().next() {
        None => 0,
        Some('0'..='9') => rest.find(|c| !is_word_char(c) && c != '.').unwrap_or(rest.len()),
        Some(first) if is_word_char(first) => rest.find(|c| !is_word_char(c)).unwrap_or(rest.len()),
        Some(_) if TWO_CHAR_TOKENS.iter().any(|token| rest.starts_with(token)) => 2,
        Some(first) => first.len_utf8(),
    };
    start..start + length
}

impl<'t> Parser<'t> {
    fn token_text(&self) -> &'t str {
        &self.text[self.token.clone()]
    }

    fn advance(&mut self) {
        self.token = token_after(self.text, self.token.end);
    }

    fn syntax_error(&self, message: impl Into<String>) -> ExpressionError {
        ExpressionError::Syntax(self.token.clone(), message.into())
    }

    /// Returns an error with a suggestion if the current token is an operator from another
    /// language.
    fn unsupported_operator_error(&self) -> Option<ExpressionError> {
        let (symbol, replacement) =
            UNSUPPORTED_OPERATORS.iter().find(|(symbol, _)| *symbol == self.token_text())?;
        Some(self.syntax_error(format!("`{symbol}` is not supported; use `{replacement}`")))
    }

    fn emit(&mut self, instruction: Instruction) -> Result<(), ExpressionError> {
        if self.instructions.len() >= MAX_INSTRUCTIONS {
            return Err(self.syntax_error("the expression is too long; simplify it"));
        }
        self.instructions.push(instruction);
        Ok(())
    }

    /// Consumes the token `expected`, or fails with an error that advises the user to write
    /// `example`.
    fn expect_token(&mut self, expected: &str, example: &str) -> Result<(), ExpressionError> {
        if self.token_text() != expected {
            return Err(self.unsupported_operator_error().unwrap_or_else(|| {
                self.syntax_error(format!("`{expected}` is missing here; write {example}"))
            }));
        }
        self.advance();
        Ok(())
    }

    /// Parses an operand, and then infix operators with their right operands for as long as their
    /// precedence is at least `min_precedence` (precedence climbing).
    fn parse_expression(&mut self, min_precedence: u8) -> Result<(), ExpressionError> {
        self.depth += 1;
        if self.depth > MAX_NESTING_DEPTH {
            return Err(
                self.syntax_error("the expression is nested too deeply; remove some parentheses")
            );
        }
        self.parse_operand()?;
        let mut after_comparison = false;
        while let Some(&(_, operator, precedence)) =
            INFIX_OPERATORS.iter().find(|it| it.0 == self.token_text())
            && precedence >= min_precedence
        {
            if after_comparison && precedence == COMPARISON_PRECEDENCE {
                return Err(
                    self.syntax_error("comparisons cannot be chained; join them with `and`")
                );
            }
            after_comparison = precedence == COMPARISON_PRECEDENCE;
            self.advance();
            self.parse_expression(precedence + 1)?;
            self.emit(Instruction::Binary(operator))?;
        }
        self.depth -= 1;
        Ok(())
    }

    /// Parses a call to `min` or `max`, whose two or more arguments are folded with `operator`.
    /// Error messages show `example` as the correct syntax.
    fn parse_function(&mut self, example: &str, operator: Operator) -> Result<(), ExpressionError> {
        self.advance();
        self.expect_token("(", example)?;
        self.parse_expression(0)?;
        self.expect_token(",", example)?;
        self.parse_expression(0)?;
        self.emit(Instruction::Binary(operator))?;
        while self.token_text() == "," {
            self.advance();
            self.parse_expression(0)?;
            self.emit(Instruction::Binary(operator))?;
        }
        self.expect_token(")", example)
    }

    /// Parses a number, a variable, a function call, a conditional, an expression in parentheses,
    /// or a prefix operator with its argument.
    fn parse_operand(&mut self) -> Result<(), ExpressionError> {
        const IF_SYNTAX: &str = "if ... then ... else ...";
        let token_text = self.token_text();
        if let Some(&(name, operator)) = FUNCTIONS.iter().find(|(name, _)| *name == token_text) {
            return self.parse_function(&format!("{name}(a, b)"), operator);
        }
        match token_text {
            "-" => {
                self.advance();
                self.parse_expression(NEGATION_PRECEDENCE)?;
                self.emit(Instruction::Negate)
            }
            "not" => {
                self.advance();
                self.parse_expression(NOT_PRECEDENCE)?;
                self.emit(Instruction::Not)
            }
            "(" => {
                self.advance();
                self.parse_expression(0)?;
                self.expect_token(")", "one for each `(`")
            }
            "if" => {
                self.advance();
                self.parse_expression(0)?;
                self.expect_token("then", IF_SYNTAX)?;
                self.parse_expression(0)?;
                self.expect_token("else", IF_SYNTAX)?;
                self.parse_expression(0)?;
                self.emit(Instruction::IfElse)
            }
            _ if token_text.starts_with(|c: char| c.is_ascii_digit()) => {
                let number = token_text.replace('_', "").parse().map_err(|_| {
                    self.syntax_error(if token_text.bytes().all(|c| c.is_ascii_digit() || c == b'_') {
                        format!("this number is too large; the maximum is {}", i64::MAX)
                    } else {
                        format!("`{token_text}` is not a whole number; use digits only, without a unit")
                    })
                })?;
                self.emit(Instruction::Number(number))?;
                self.advance();
                Ok(())
            }
            _ if token_text.starts_with(|c: char| c.is_alphabetic() || c == '_')
                && !is_reserved(token_text) =>
            {
                let index = (self.resolve)(token_text)
                    .ok_or(ExpressionError::UnknownVariable(self.token.clone()))?;
                self.emit(Instruction::Variable(index))?;
                self.advance();
                Ok(())
            }
            "" => Err(self.syntax_error("a name or a number is missing at the end")),
            _ => Err(self.unsupported_operator_error().unwrap_or_else(|| {
                self.syntax_error(format!("a name or a number is missing before `{token_text}`"))
            })),
        }
    }
}

/// Whether `word` is `then`, `else` or an infix operator, none of which can be a variable.
fn is_reserved(word: &str) -> bool {
    ["then", "else"].contains(&word) || INFIX_OPERATORS.iter().any(|it| it.0 == word)
}

#[cfg(test)]
mod tests;
