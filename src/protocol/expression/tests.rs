//! Expressions have the values that people expect, and mistakes in them are found where they stand.

use proptest::prelude::*;

use super::*;

const NAMES: [&str; 3] = ["a", "b", "c"];

fn read(text: &str) -> Result<Expression, Mistake> {
    Expression::parse(text, &|name| NAMES.iter().position(|known| *known == name))
}

fn value(text: &str, values: [i64; 3]) -> i64 {
    read(text).unwrap_or_else(|mistake| panic!("{text}: {mistake:?}")).value(|name| values[name])
}

#[test]
fn operators_bind_as_people_expect() {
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
        assert_eq!(value(text, [5, 6, 7]), expected, "{text}");
    }
}

#[test]
fn what_has_no_result_elsewhere_has_one() {
    let (most, least) = (i64::MAX, i64::MIN);
    let cases = [
        ("a / 0", [3, 0, 0], most),
        ("a / 0", [-3, 0, 0], -most),
        ("a / 0", [0, 0, 0], 0),
        ("a % 0", [3, 0, 0], 0),
        ("a * b", [most, 2, 0], most),
        ("a - b", [least, 1, 0], least),
        ("a / b", [least, -1, 0], most),
        ("a % b", [least, -1, 0], 0),
        ("-a", [least, 0, 0], most),
    ];
    for (text, values, expected) in cases {
        assert_eq!(value(text, values), expected, "{text} with {values:?}");
    }
}

#[test]
fn what_is_wrong_is_said_where_it_stands() {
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
    for (text, octets, message) in cases {
        assert_eq!(read(text), Err(Mistake::Wrong(octets, message.to_owned())), "{text}");
    }
    assert_eq!(read("a + é"), Err(Mistake::Unknown(4..6)));
    let deep = format!("{}a{}", "(".repeat(100_000), ")".repeat(100_000));
    assert!(matches!(read(&deep), Err(Mistake::Wrong(..))));
    assert!(matches!(read(&("a + ".repeat(100_000) + "a")), Err(Mistake::Wrong(..))));
}

/// An expression, and what it comes to by another way of reckoning.
fn with_result() -> impl Strategy<Value = (String, i64)> {
    let leaf = any::<i64>().prop_map(|number| match number {
        i64::MIN => ("(-9223372036854775807 - 1)".to_owned(), number),
        0.. => (number.to_string(), number),
        _ => (format!("({number})"), number),
    });
    let small = (-3..4_i64).prop_map(|number| (format!("({number})"), number));
    prop_oneof![leaf, small].prop_recursive(6, 60, 3, |inner| {
        let exact = |number: i128| number.clamp(i64::MIN.into(), i64::MAX.into()) as i64;
        let two = (inner.clone(), inner.clone(), 0..8_u32);
        let three = (inner.clone(), inner.clone(), inner);
        prop_oneof![
            two.prop_map(move |((one, a), (other, b), operator)| {
                let (x, y) = (i128::from(a), i128::from(b));
                let (sign, result) = match operator {
                    0 => ("+", exact(x + y)),
                    1 => ("-", exact(x - y)),
                    2 => ("*", exact(x * y)),
                    3 if y != 0 => ("/", exact(x / y)),
                    4 if y != 0 => ("%", exact(x % y)),
                    5 => ("<=", i64::from(a <= b)),
                    6 => ("and", i64::from(a != 0 && b != 0)),
                    _ => ("==", i64::from(a == b)),
                };
                (format!("({one} {sign} {other})"), result)
            }),
            three.prop_map(|((condition, c), (then, a), (otherwise, b))| {
                let text = format!("(if {condition} then {then} else {otherwise})");
                (text, if c == 0 { b } else { a })
            }),
        ]
    })
}

proptest! {
    #[test]
    fn results_are_right((text, expected) in with_result()) {
        prop_assert_eq!(value(&text, [0; 3]), expected, "{}", text);
    }

    #[test]
    fn any_text_is_an_expression_or_a_mistake_in_it(
        text in r"([abc0-9() +*/%<>=!,.é-]|and|or|not |if | then | else |min\(){0,30}",
        values: [i64; 3],
    ) {
        match read(&text) {
            Ok(expression) => {
                expression.value(|name| values[name]);
            }
            Err(Mistake::Unknown(octets) | Mistake::Wrong(octets, _)) => {
                prop_assert!(text.get(octets).is_some());
            }
        }
    }
}
