//! Tests mapping files: their rules, their errors, and the advice that refers to them.

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::super::mapping::pattern::{Comparison, Patterns};
use super::super::mapping::rule::Subject;
use super::rules::table;
use super::*;
use crate::tests::repository;

fn read_by(text: &str, mapping: &str) -> CallLog {
    read_with(&[text.as_bytes()], &with_mapping(mapping))
        .unwrap_or_else(|error| panic!("{error}\n{mapping}"))
}

#[test]
fn written_mapping_gives_the_same_calls_and_the_same_mapping() {
    let mut logs: Vec<_> =
        generated::layouts().iter().map(|layout| layout.sample(30).into_bytes()).collect();
    for entry in fs::read_dir(repository().join("tests/fixtures/records")).unwrap() {
        logs.push(fs::read(entry.unwrap().path()).unwrap());
    }
    logs.push(
        table("duration,\"to \"\"a\\b\"\" # number\",status", 9, |_| {
            "60,5560001,\"*= <failed> \"\"\u{7}\"".to_owned()
        })
        .into_bytes(),
    );
    let mut refused = 0;
    let options = ReadOptions { written: Date::from_ymd(2026, 12, 31), ..ReadOptions::default() };
    for content in &logs {
        let Ok(log) = read_with(&[content], &options) else {
            refused += 1;
            continue;
        };
        let mapping = log.reading.mapping.to_string();
        let again = read_with(&[content], &with_mapping(&mapping)).expect(&mapping);
        assert_eq!(
            (written_calls(&again), again.notes()),
            (written_calls(&log), log.notes()),
            "{mapping}"
        );
        assert_eq!(again.reading.mapping.to_string(), mapping);
    }
    assert_eq!(refused, 2, "`limit-diluted.csv` and `mode-column.csv` need options");
}

#[test]
fn users_rules_come_first_wherever_they_stand() {
    let text = table("duration,from,to,direction,status,desk,host", 40, |index| {
        format!(
            "60,{},5560001,out,{},Room {},h{}",
            5_550_100 + index,
            if index < 4 { "486" } else { "OK" },
            index % 4,
            index % 2
        )
    });
    let rules = r#"{ caller = "5550130-5550139", is = "incoming" }, { own = "555012*", is = "voice" },
        { result = "400-499", is = "busy" }, { name = "room 3", not-caller = "5550110..5550139", is = "ignored" },"#;
    let columns = "[columns]\nname = 'desk'\nserver = 'host'\n";
    let written =
        read_by(&text, "rules = [{ result = 486, is = 'busy' }]").reading.mapping.to_string();
    for mapping in [
        format!("rules = [{rules}]\n{columns}"),
        written.replace("\n]\n", &format!("\n{rules}]\n")).replace("[columns]\n", columns),
    ] {
        let log = read_by(&text, &mapping);
        assert_eq!(counts(&log), [18, 10, 10], "{mapping}");
        assert_eq!(log.calls.iter().filter(|call| call.outcome == CallOutcome::Busy).count(), 3);
        assert_eq!(LogServers::new(&log).names, ["h0", "h1"]);
    }
    let mut options = with_mapping(&written);
    options.add_fax_number("555010*").unwrap();
    assert_eq!(counts(&read_with(&[text.as_bytes()], &options).unwrap()), [10, 0, 30]);
    let log =
        read_by(&text, "rules = [{ result = 486, is = 'busy' }, { context = 'a', is = 'voice' }]");
    assert_eq!(
        log.notes(),
        ["the mapping's rule `{ context = \"a\", is = \"voice\" }` took no call"]
    );
}

#[test]
fn rules_from_a_warning_give_the_other_reading_and_end_the_warning() {
    let shared_number = |index: u64| {
        if index < 10 { "60,5560001,5550100,in,ReceiveFAX" } else { "60,5550100,5560001,out,Dial" }
            .to_owned()
    };
    for (text, guessed, other) in [
        (
            table("duration,number", 30, |index| format!("60,{}", 5_560_000 + index)),
            [30, 0, 0],
            [0, 30, 0],
        ),
        (
            table("duration,from,to", 30, |index| format!("60,{},5560001", 5_550_100 + index)),
            [0, 30, 0],
            [30, 0, 0],
        ),
        (table("duration,from,to,direction,lastapp", 30, shared_number), [0, 10, 20], [20, 10, 0]),
    ] {
        let log = read(&text);
        let ambiguity = log.reading.ambiguity.as_ref().expect(&text);
        let warning = ambiguity.to_string();
        let written = log.reading.mapping.to_string();
        assert_eq!(counts(&log), guessed, "{warning}");
        assert!(
            warning.contains("such as log0:") && !ambiguity.anonymous_text().contains("55"),
            "{warning}"
        );
        assert_eq!(read_by(&text, &written).reading.ambiguity.as_ref(), Some(ambiguity));
        let rules: String = warning.lines().filter(|line| line.ends_with("},")).collect();
        for mapping in [
            format!("rules = [{rules}]"),
            written.replace("rules = [", &format!("rules = [{rules}")),
            written.replace("\n]\n", &format!("\n{rules}]\n")),
        ] {
            let log = read_by(&text, &mapping);
            assert_eq!((counts(&log), &log.reading.ambiguity), (other, &None), "{mapping}");
        }
    }
}

#[test]
fn warning_of_voice_calls_asks_for_all_fax_numbers() {
    // The calls of the telephone 202 look like faxes.
    let text = table("duration,from,to", 30, |index| {
        format!("{},5560001", ["9,201", "60,202", "60,203"][index as usize % 3])
    });
    let warning = read(&text).reading.ambiguity.as_ref().unwrap().to_string();
    assert!(
        warning.contains("list all your fax numbers") && !warning.contains("\"voice\""),
        "{warning}"
    );
    let only_faxes = warning.lines().find(|line| line.ends_with("},")).unwrap();
    for (mapping, expected) in
        [("fax-numbers = '203'", [10, 0, 20]), (&format!("rules = [{only_faxes}]"), [30, 0, 0])]
    {
        let log = read_by(&text, mapping);
        assert_eq!((counts(&log), &log.reading.ambiguity), (expected, &None), "{mapping}");
    }
}

#[test]
fn numbers_match_with_or_without_a_country_code() {
    for (pattern, inside, outside) in [
        ("555-0100", "12025550100", "100"),
        ("202-555-0100-202-555-0119", "12025550119", "2025550120"),
        ("+1 202 555 0100 - +1 202 555 0119", "2025550100", "3035550100"),
        ("20255501*", "+1 202 555 0177", "2025550277"),
        ("+49 30 5550*", "030 555012", "040 555012"),
        ("200-299", "250", "5550250"),
        ("2345-6789", "23456789", "23456788"),
    ] {
        let patterns = Subject::Own.like(&[pattern]).patterns;
        assert!(patterns.matches(inside) && !patterns.matches(outside), "{pattern}");
    }
    let mut random = ChaCha8Rng::seed_from_u64(0);
    let numbers: Vec<_> = (5_550_000..5_551_000)
        .map(|number| (number.to_string(), random.random_bool(0.7)))
        .collect();
    let listed = Patterns::of_values(
        Comparison::PhoneNumber,
        numbers.iter().filter(|entry| entry.1).map(|entry| &*entry.0).collect(),
    );
    assert!(numbers.iter().all(|(number, is_listed)| listed.matches(number) == *is_listed));
}

#[test]
fn errors_have_their_place_in_the_mapping() {
    let log = table("duration,from,to", 9, |index| format!("60,201,556000{index}"));
    for (mapping, expected) in [
        ("rules = [\n  { is = fax }]", "2:10: the mapping is not valid TOML"),
        ("rule = []", "1:1: `rule` is not known here; use one of detect, rules"),
        ("rules = [{ own = 1 }]", "1:10: this rule needs `is`"),
        ("[[rules]]\nis = 'facs'", "2:6: `facs` is not known"),
        ("rules = [{ is = 'fax', lastapp = 'a' }]", "1:24: `lastapp` is not known"),
        ("fax-numbers = '2025550119-2025550100'", "1:15: `2025550119-2025550100` is not a range"),
        ("year = 27", "1:8: expected a year from 1970 to 2198"),
        ("[columns]\nrules = []", "2:1: this key belongs above"),
        ("[columns]\npages = 'Sidor'", "2:9: log0 has no column `Sidor`"),
        ("detect = false\n[columns]\nstart = 'start'\ntalk = '2:ages'", "4:8: log0 has no column"),
    ] {
        let message = match Mapping::parse("map.toml", mapping) {
            Err(CallLogError::Content { location, message }) => format!("{location}: {message}"),
            _ => read_with(&[log.as_bytes()], &with_mapping(mapping)).unwrap_err(),
        };
        assert!(message.starts_with(&format!("map.toml:{expected}")), "{message}");
    }
}

#[test]
fn damaged_mappings_never_cause_a_panic() {
    let logs: Vec<_> = generated::layouts().iter().map(|layout| layout.sample(8)).collect();
    let mappings: Vec<_> = logs
        .iter()
        .map(|log| Mapping { is_complete: true, ..read(log).reading.mapping.clone() }.to_string())
        .collect();
    let samples: Vec<_> = mappings.iter().map(|text| text.clone().into_bytes()).collect();
    let values = [
        "",
        "*",
        "é*é",
        "=",
        "1..",
        "9-1",
        "<",
        "1+2+3",
        "1+1:utc",
        "99",
        "2:h",
        "confirmed",
        "user",
        "ignored",
    ];
    let mut accepted = 0;
    for seed in 0..600 {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let index = random.random_range(0..logs.len());
        let mut parts: Vec<_> = mappings[index].split('"').collect();
        let quoted = 2 * random.random_range(0..parts.len() / 2) + 1;
        parts[quoted] = values.choose(&mut random).unwrap();
        let mut content = parts
            .join("\"")
            .replace("detect = false", ["", "detect = false"][usize::from(seed % 4 > 0)])
            .into_bytes();
        for _ in 0..seed % 3 {
            mutation::mutate(&mut content, &samples, &mut random);
        }
        match Mapping::decode("m", &content) {
            Ok(mapping) => {
                accepted += u32::from(mutation::exercise(
                    &[logs[index].as_bytes()],
                    &ReadOptions { mapping, ..ReadOptions::default() },
                ));
            }
            Err(error) => assert!(
                matches!(&error, CallLogError::Content { location, .. } if location.split(':').count() == 3),
                "{error:?}"
            ),
        }
    }
    assert!((60..540).contains(&accepted), "{accepted}");
}
