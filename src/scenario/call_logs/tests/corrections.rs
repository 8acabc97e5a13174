//! True information never makes a reading worse, and a saved mapping fits the next log.

use std::collections::BTreeSet;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::super::mapping::rule::Subject;
use super::sites::{KnownCall, random_calls, read_files, readings, split};
use super::systems::Facts;
use super::*;
use crate::tests::repository;
use crate::tests::seeds::experiment_seeds;
use crate::tests::size::quick_or_full;

/// The direction of a voice call does not matter for its load.
fn fax_readings(log: &CallLog) -> Vec<String> {
    readings(log).into_iter().filter(|call| call.starts_with("(\"fax")).collect()
}

/// Returns options that each state something true of `log`, which has been read correctly.
fn true_options(log: &CallLog, calls: &[KnownCall], random: &mut ChaCha8Rng) -> Vec<ReadOptions> {
    let mut all = Vec::new();
    let mapping = &log.reading.mapping;
    for columns in mapping.tables.iter().map(|table| &table.columns) {
        let size = random.random_range(2..=columns.len());
        let mut lists: Vec<Vec<_>> = columns
            .sample(random, quick_or_full(2, columns.len()))
            .map(|column| vec![column])
            .collect();
        lists.push(columns.sample(random, size).collect());
        for list in lists {
            let mut options = ReadOptions::default();
            for column in list {
                options
                    .add_column_mapping(&format!(
                        "{}={}",
                        column.field.name(),
                        column.text.split(':').next().unwrap()
                    ))
                    .unwrap();
            }
            all.push(options);
        }
    }
    for rule in mapping.rules.iter().filter(|rule| rule.calls > 0 && rule.conditions.len() == 1) {
        let mut options = ReadOptions::default();
        if let Some(words) = rule.patterns(Subject::Result).or(rule.patterns(Subject::Direction))
            && options.add_result(&format!("{}={}", words.texts[0], rule.meaning.name())).is_ok()
        {
            all.push(options);
        }
    }
    for forms in [0..1, 1..2, 0..2] {
        let mut options = ReadOptions::default();
        let faxes = calls.iter().filter(|call| call.is_fax);
        for number in faxes
            .flat_map(|call| [call.own, call.extension][forms.clone()].to_vec())
            .collect::<BTreeSet<_>>()
        {
            options.add_fax_number(&number.to_string()).unwrap();
        }
        all.push(options);
    }
    all
}

fn fixtures(names: &str, options: &ReadOptions) -> Result<CallLog, String> {
    let folder = repository().join("tests/fixtures/corrections");
    let texts: Vec<_> = names.split(' ').map(|name| fs::read(folder.join(name)).unwrap()).collect();
    read_with(&texts.iter().map(Vec::as_slice).collect::<Vec<_>>(), options)
}

fn with_columns(list: &str) -> ReadOptions {
    let mut options = ReadOptions::default();
    list.split(',').for_each(|column| options.add_column_mapping(column).unwrap());
    options
}

#[test]
fn pbx_logs_of_the_same_calls_agree_with_either_form_of_the_fax_numbers() {
    for name in ["avaya.csv", "fusionpbx.csv", "3cx.txt", "cisco-t38.csv"] {
        assert_eq!(
            counts(&fixtures(name, &ReadOptions::default()).unwrap()),
            [11, 9, 21],
            "{name}"
        );
    }
    for name in ["avaya.csv", "fusionpbx.csv"] {
        for numbers in [
            "4155550160-4155550163",
            "160\u{2013}163",
            "160-161', '+1 (0)415 555 0162', '4155550163",
        ] {
            assert_eq!(
                counts(
                    &fixtures(name, &with_mapping(&format!("fax-numbers = ['{numbers}']")))
                        .unwrap()
                ),
                [11, 9, 21],
                "{name}"
            );
        }
    }
}

#[test]
fn fax_machine_that_shows_the_main_number_is_found_or_named() {
    let text = rules::table("duration,src,dst,direction,channel,dstchannel", 40, |index| {
        let extension = 461 + index % 2;
        match index % 4 {
            0 | 1 => format!(
                "60,5550100,55601{index:02},out,PJSIP/{extension}-{index:08},PJSIP/carrier-1{index:07}"
            ),
            _ => format!(
                "60,55601{index:02},5550{extension},in,PJSIP/carrier-1{index:07},PJSIP/{extension}-{index:08}"
            ),
        }
    });
    let [internal, public] = ["461", "5550461"].map(|number| {
        let mapping = format!("fax-numbers = {number}\n[columns]\ncaller-channel = 'channel'\ncallee-channel = 'dstchannel'");
        read_with(&[text.as_bytes()], &with_mapping(&mapping)).unwrap()
    });
    assert_eq!((counts(&internal), internal.notes()), ([10, 10, 20], Vec::new()));
    // Most calls from the main number are now faxes.
    let text = text.replacen("out,PJSIP/462", "out,PJSIP/461", 5);
    let mapping =
        "fax-numbers = 461\n[columns]\ncaller-channel = 'channel'\ncallee-channel = 'dstchannel'";
    assert_eq!(
        counts(&read_with(&[text.as_bytes()], &with_mapping(mapping)).unwrap()),
        [15, 10, 15]
    );
    assert!(public.notes().concat().contains("10, such as those of 461"), "{:?}", public.notes());
}

/// Each bit of a variant decides one thing that a PBX logs.
#[test]
fn list_in_any_form_finds_all_faxes_or_asks_for_the_other_form() {
    for variant in (0..32).step_by(quick_or_full(5, 1)) {
        let [is_public_in, is_public_out, has_direction, has_name, has_dialled] =
            [1, 2, 4, 8, 16].map(|bit| variant & bit != 0);
        let text = rules::table("duration,src,dst,direction,label,dialled", 120, |index| {
            // The first three extensions are fax machines, of which the third only sends.
            let extension = 410 + index / 2 % 6;
            let remote = format!("312555{:04}", 1000 + index * 37);
            let is_incoming = index % 2 == 0 && extension != 412;
            let public = format!("5155550{}", extension - 240);
            let is_public = if is_incoming { is_public_in } else { is_public_out };
            let own = if is_public { public.clone() } else { extension.to_string() };
            let (ends, direction) = if is_incoming {
                (format!("{remote},{own}"), "in")
            } else {
                (format!("{own},{remote}"), "out")
            };
            let cells = [
                (has_direction, direction),
                (has_name && extension == 410, "Fax"),
                (has_dialled && is_incoming, &public),
            ];
            format!(
                "60,{ends},{}",
                cells.map(|(is_logged, cell)| if is_logged { cell } else { "" }).join(",")
            )
        });
        for numbers in
            ["'410-412'", "'5155550170-5155550172'", "'410-412', '5155550170-5155550172'"]
        {
            let mapping =
                format!("fax-numbers = [{numbers}]\n[columns]\nname = 'label'\ndid = 'dialled'");
            let message = match read_with(&[text.as_bytes()], &with_mapping(&mapping)) {
                Ok(log) if counts(&log) == [40, 20, 60] => continue,
                Ok(log) => format!("{:?} {:?}", counts(&log), log.notes()),
                Err(error) => error,
            };
            let asks = [
                "both the public numbers and the extensions",
                "as they appear in the call records",
            ];
            assert!(
                !numbers.contains(',') && asks.iter().any(|words| message.contains(words)),
                "{variant}, {numbers}: {message}"
            );
        }
    }
}

#[test]
fn direction_whose_faxes_show_an_unlisted_number_is_named() {
    for (shown, hidden) in [("600", "in"), ("5550100", "in"), ("600", "out"), ("5550100", "out")] {
        let text = rules::table("duration,src,dst,direction", 40, |index| {
            let direction = if index % 2 == 0 { "in" } else { "out" };
            let listed = if index % 4 < 2 { "471" } else { "5550171" };
            let own = if direction == hidden { shown } else { listed };
            if direction == "in" {
                format!("60,55601{index:02},{own},in")
            } else {
                format!("60,{own},55601{index:02},out")
            }
        });
        let notes = read_with(&[text.as_bytes()], &with_mapping("fax-numbers = [471, 5550171]"))
            .unwrap()
            .notes()
            .concat();
        assert!(notes.contains(&format!("no {hidden}")) && notes.contains(shown), "{notes}");
    }
}

#[test]
fn list_with_other_separators_is_refused() {
    for prefix in ["", "50", "5550", "555-0", "4155550"] {
        for separator in [" ", ";", "\t", " / "] {
            let mut options = ReadOptions::default();
            let list = format!("{prefix}160{separator}{prefix}161");
            assert!(
                options.add_fax_number(&list).is_err() || fixtures("avaya.csv", &options).is_err(),
                "{list}"
            );
        }
    }
}

#[test]
fn documented_results_and_layouts_are_read() {
    let detected = |name| fixtures(name, &ReadOptions::default()).unwrap();
    for (name, calls) in
        [("phaxio.json", 7), ("telnyx.json", 28), ("ringcentral.csv", 30), ("panasonic-b.txt", 8)]
    {
        assert_eq!(detected(name).calls.len(), calls, "{name}");
    }
    assert_eq!(
        detected("cisco-busy.csv")
            .calls
            .iter()
            .filter(|call| call.outcome == CallOutcome::Busy)
            .count(),
        3
    );
    let saved = with_mapping(&detected("week1.csv").reading.mapping.to_string());
    assert_eq!(readings(&fixtures("week2.csv", &saved).unwrap()), readings(&detected("week2.csv")));
    assert!(mapping::systems::FORMATS.iter().all(|format| format.mapping.contains("# Source:")));
}

#[test]
fn columns_apply_where_they_fit_and_can_be_dropped() {
    for unit in ["duration=7:ms", "duration=duration:ms"] {
        let log = fixtures("received.json sent.json", &with_columns(unit)).unwrap();
        assert_eq!(counts(&log), [26, 14, 0]);
        assert!(log.calls.iter().all(|call| is_phone_number(log.resolve(call.far.name))));
    }
    assert!(fixtures("received.json sent.json", &with_columns("duration=length:ms")).is_err());
    let log = fixtures("calls.csv", &with_columns("pages=")).unwrap();
    let again = fixtures("calls.csv", &with_mapping(&log.reading.mapping.to_string())).unwrap();
    assert!(
        !log.capabilities.has_pages
            && !again.capabilities.has_pages
            && again.capabilities.has_durations
    );
    let events = fixtures(
        "invite-bye.csv",
        &with_columns("start=time,caller=src_user,callee=dst_user,call-id=callid"),
    );
    assert!(events.unwrap_err().contains("starts and ends"));
}

#[test]
fn true_information_changes_no_call_or_names_the_missing_fact() {
    let systems = systems::all();
    let mut failures = Vec::new();
    let mut tested = 0;
    let count = quick_or_full(5, 20 * systems.len() as u64);
    for (seed, system) in experiment_seeds(0..count).zip(systems.iter().cycle()) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let calls = random_calls(random, system.facts, 90);
        let files = split(&calls, system, random);
        let Ok(log) = read_files(system, &files, &ReadOptions::default()) else { continue };
        let mut expected = [0; 3];
        for call in &calls {
            expected[call.kind(call.way(1, 0), 2)] += 1;
        }
        if counts(&log) != expected {
            continue;
        }
        tested += 1;
        for options in true_options(&log, &calls, random) {
            let lacks_kinds = matches!(system.facts, Facts::Direction | Facts::Nothing);
            let problem = match read_files(system, &files, &options) {
                Ok(again) if fax_readings(&again) == fax_readings(&log) => continue,
                Ok(again)
                    if lacks_kinds
                        && again
                            .notes()
                            .concat()
                            .contains("both the public numbers and the extensions") =>
                {
                    continue;
                }
                Ok(again) => format!("{:?} for {expected:?}", counts(&again)),
                Err(error) if error.contains("fax numbers as they appear in the call records") => {
                    continue;
                }
                Err(error) => error,
            };
            failures.push(format!(
                "seed {seed}, {}, {:?}: {problem}",
                system.names[0],
                (options.columns.first(), options.words.first(), options.fax_numbers.first())
            ));
        }
    }
    assert!(failures.is_empty() && tested * 4 > count * 3, "{tested}: {}", failures.join("\n"));
}

#[test]
fn saved_mapping_reads_the_next_log_as_detection_does() {
    let systems = systems::all();
    let count = quick_or_full(5, 20 * systems.len() as u64);
    for (seed, system) in experiment_seeds(0..count).zip(systems.iter().cycle()) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let calls = random_calls(random, system.facts, 300);
        let weeks = <[_; 2]>::from(calls.split_at(random.random_range(20..50)));
        let [first, next] = weeks.map(|week| split(week, system, random));
        // A short log without directions may be refused.
        let Ok(log) = read_files(system, &first, &ReadOptions::default()) else {
            assert!(system.facts == Facts::Nothing, "seed {seed}");
            continue;
        };
        let saved = log.reading.mapping.to_string();
        let [detected, mapped] = [ReadOptions::default(), with_mapping(&saved)]
            .map(|options| read_files(system, &next, &options).as_ref().map(readings).ok());
        assert!(detected == mapped, "seed {seed}: {saved}");
    }
}
