//! Tests of expression evaluation, and of the messages and positions of parse errors.

use proptest::prelude::*;

use super::*;

const VARIABLE_NAMES: [&str; 3] = ["a", "b", "c"];

fn parse(text: &str) -> Result<Expression, ExpressionError> {
    Expression::parse(text, &|name| VARIABLE_NAMES.iter().position(|known| *known == name))
}

/// Evaluates `text` with `values` for the variables `a`, `b` and `c`.
fn evaluate(text: &str, values: [i64; 3]) -> i64 {
    parse(text)
        .unwrap_or_else(|error| panic!("{text}: {error:?}"))
        .evaluate(|index| values[index], |_, _| {})
}

#[test]
fn operators_have_conventional_precedence() {
    // Each expression is evaluated with a = 5, b = 6 and c = 7.
    let cases = [
        ("1 + 2 * 3", 7),
        ("(1 + 2) * 3", 9),
        ("10 - 3 - 2", 5),
        ("-2 * 3 + 10", 4),
        ("7 / 2 * 2", 6),
        ("-7 / 2", -3),
        ("-7 % 3", -1),
        ("1_000 + a", 1_005),
        ("1 < 2 and 3 >= 4 or b == 6", 1),
        ("not a == 5", 0),
        ("not 0 + 1", 0),
        ("min(a, b) * max(3, 4, c)", 35),
        ("if a > b then 1 else if c then 2 else 3", 2),
        ("1 + (if 0 then 1 else 2)", 3),
        ("a - -a", 10),
    ];
    for (text, expected) in cases {
        assert_eq!(evaluate(text, [5, 6, 7]), expected, "{text}");
    }
}

#[test]
fn overflow_and_division_by_zero_have_defined_results() {
    let max = i64::MAX;
    let min = i64::MIN;
    // Each case is (expression, values of a, b and c, expected result).
    let cases = [
        ("a / 0", [3, 0, 0], max),
        ("a / 0", [-3, 0, 0], -max),
        ("a / 0", [0, 0, 0], 0),
        ("a % 0", [3, 0, 0], 0),
        ("a * b", [max, 2, 0], max),
        ("a - b", [min, 1, 0], min),
        ("a / b", [min, -1, 0], max),
        ("a % b", [min, -1, 0], 0),
        ("-a", [min, 0, 0], max),
    ];
    for (text, values, expected) in cases {
        assert_eq!(evaluate(text, values), expected, "{text} with {values:?}");
    }
}

#[test]
fn errors_report_message_and_position() {
    // Each case is (expression, byte range of the error, message).
    let cases = [
        ("", 0..0, "a name or a number is missing at the end"),
        ("a + ", 4..4, "a name or a number is missing at the end"),
        ("a + * b", 4..5, "a name or a number is missing before `*`"),
        ("a b", 2..3, "an operator such as + is missing before `b`"),
        ("(a", 2..2, "`)` is missing here; write one for each `(`"),
        ("a)", 1..2, "this `)` has no matching `(`; remove it"),
        ("a && b", 2..4, "`&&` is not supported; use `and`"),
        ("a ? b : c", 2..3, "`?` is not supported; use `if ... then ... else ...`"),
        ("!a", 0..1, "`!` is not supported; use `not`"),
        ("a = b", 2..3, "`=` is not supported; use `==`"),
        ("a < b < c", 6..7, "comparisons cannot be chained; join them with `and`"),
        ("if a then b", 11..11, "`else` is missing here; write if ... then ... else ..."),
        ("min(a)", 5..6, "`,` is missing here; write min(a, b)"),
        ("a * 1.5", 4..7, "`1.5` is not a whole number; use digits only, without a unit"),
        (
            "99999999999999999999",
            0..20,
            "this number is too large; the maximum is 9223372036854775807",
        ),
        ("a €", 2..5, "an operator such as + is missing before `€`"),
    ];
    for (text, range, message) in cases {
        assert_eq!(parse(text), Err(ExpressionError::Syntax(range, message.to_owned())), "{text}");
    }
    assert_eq!(parse("a + é"), Err(ExpressionError::UnknownVariable(4..6)));
    let deeply_nested = format!("{}a{}", "(".repeat(100_000), ")".repeat(100_000));
    assert!(matches!(parse(&deeply_nested), Err(ExpressionError::Syntax(..))));
    assert!(matches!(parse(&("a + ".repeat(100_000) + "a")), Err(ExpressionError::Syntax(..))));
}

/// Generates an expression together with its independently computed value.
fn expression_with_value() -> impl Strategy<Value = (String, i64)> {
    let any_number = any::<i64>().prop_map(|number| match number {
        i64::MIN => ("(-9223372036854775807 - 1)".to_owned(), number),
        0.. => (number.to_string(), number),
        _ => (format!("({number})"), number),
    });
    let small_number = (-3..4_i64).prop_map(|number| (format!("({number})"), number));
    prop_oneof![any_number, small_number].prop_recursive(6, 60, 3, |inner| {
        let saturate = |number: i128| number.clamp(i64::MIN.into(), i64::MAX.into()) as i64;
        let binary = (inner.clone(), inner.clone(), 0..8_u32);
        let conditional = (inner.clone(), inner.clone(), inner);
        prop_oneof![
            binary.prop_map(move |((left, left_value), (right, right_value), operator_index)| {
                let wide_left = i128::from(left_value);
                let wide_right = i128::from(right_value);
                let (symbol, result) = match operator_index {
                    0 => ("+", saturate(wide_left + wide_right)),
                    1 => ("-", saturate(wide_left - wide_right)),
                    2 => ("*", saturate(wide_left * wide_right)),
                    3 if wide_right != 0 => ("/", saturate(wide_left / wide_right)),
                    4 if wide_right != 0 => ("%", saturate(wide_left % wide_right)),
                    5 => ("<=", i64::from(left_value <= right_value)),
                    6 => ("and", i64::from(left_value != 0 && right_value != 0)),
                    _ => ("==", i64::from(left_value == right_value)),
                };
                (format!("({left} {symbol} {right})"), result)
            }),
            conditional.prop_map(
                |((condition, condition_value), (then, then_value), (otherwise, else_value))| {
                    let text = format!("(if {condition} then {then} else {otherwise})");
                    (text, if condition_value == 0 { else_value } else { then_value })
                }
            ),
        ]
    })
}

proptest! {
    #[test]
    fn evaluation_matches_reference((text, expected) in expression_with_value()) {
        prop_assert_eq!(evaluate(&text, [0; 3]), expected, "{}", text);
    }

    #[test]
    fn any_text_evaluates_or_fails_with_a_valid_range(
        text in r"([abc0-9() +*/%<>=!,.é-]|and|or|not |if | then | else |min\(){0,30}",
        values: [i64; 3],
    ) {
        match parse(&text) {
            Ok(expression) => {
                expression.evaluate(|index| values[index], |_, _| {});
            }
            Err(ExpressionError::UnknownVariable(range) | ExpressionError::Syntax(range, _)) => {
                prop_assert!(text.get(range).is_some());
            }
        }
    }
}
