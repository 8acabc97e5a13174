//! Tests FreeSWITCH's records, whose `direction` is that of a leg.

use std::fmt::Write as _;

use rand::SeedableRng as _;
use rand_chacha::ChaCha8Rng;

use super::sites::{KnownCall, random_calls};
use super::systems::Facts;
use super::*;
use crate::tests::size::quick_or_full;

const OPENCDRRATE: &str = "uuid,signal_bond,direction,ani,destination_number,answer_stamp,end_stamp,\
                           billsec,accountcode,userfield,network_addr,has_name,sip_gateway_name";
const WITH_CONTEXT: &str = "uuid,bleg_uuid,direction,caller_id_number,destination_number,context,\
                            start_stamp,answer_stamp,end_stamp,billsec,hangup_cause";
const WITHOUT_BILLSEC: &str =
    "uuid,signal_bond,direction,caller_id_number,destination_number,start_stamp,duration";

/// The ways in which a site's calls become rows.
#[derive(Clone, Copy, Debug)]
enum Legs {
    /// A device sends and receives the faxes, and only the legs that start a call are logged.
    First,
    /// Likewise, with the legs that the switch dials.
    Both,
    /// The switch itself sends and receives.
    Originated,
}

fn row(call: &KnownCall, columns: &str, direction: &str, [id, other_id]: [&str; 2]) -> String {
    let [from, to] = call.ends(call.own, call.remote);
    let value = |column| match column {
        "uuid" => id.to_owned(),
        "signal_bond" => other_id.to_owned(),
        "bleg_uuid" if direction == "inbound" => other_id.to_owned(),
        "direction" => direction.to_owned(),
        "ani" | "caller_id_number" => from.to_string(),
        "destination_number" => to.to_string(),
        "context" => call.way("public", "default").to_owned(),
        "start_stamp" => iso(call.start),
        "answer_stamp" => call.answer().map_or_default(iso),
        "end_stamp" => iso(call.end()),
        "duration" => call.length.to_string(),
        "billsec" => call.talk.to_string(),
        "hangup_cause" => call.result("NORMAL_CLEARING", "USER_BUSY").to_owned(),
        _ => String::new(),
    };
    format!("\"{}\"\n", columns.split(',').map(value).collect::<Vec<_>>().join("\",\""))
}

fn rows(calls: &[KnownCall], columns: &str, legs: Legs) -> String {
    let mut text = String::new();
    for call in calls {
        let first = format!("a-{}", call.id);
        let second = format!("b-{}", call.id);
        if let Legs::Both = legs {
            text += &row(call, columns, "outbound", [&second, &first]);
        }
        text += &match legs {
            Legs::First | Legs::Both => row(call, columns, "inbound", [&first, &second]),
            Legs::Originated => row(call, columns, call.way("inbound", "outbound"), [&first, ""]),
        };
    }
    text
}

fn with_fax_numbers(numbers: impl IntoIterator<Item = u64>) -> ReadOptions {
    let fax_numbers = numbers.into_iter().map(|number| number.to_string()).collect();
    ReadOptions { fax_numbers, ..ReadOptions::default() }
}

#[test]
fn inbound_leg_from_an_own_device_is_a_sent_fax() {
    let text = "a1,,inbound,3035550100,2025550111,2026-03-02 09:00:00,2026-03-02 09:01:00,60\n\
                a2,,inbound,2025550122,3035550100,2026-03-02 10:00:00,2026-03-02 10:01:00,60\n";
    for options in [ReadOptions::default(), with_fax_numbers([3_035_550_100])] {
        let log = read_with(&[text.as_bytes()], &options).unwrap();
        let expected = [
            "2026-03-02 09:00:00 Outgoing 2025550111 Completed",
            "2026-03-02 10:00:00 Incoming 2025550122 Completed",
        ];
        assert_eq!(summarize(&log).0, expected);
    }
}

#[test]
fn called_number_of_any_length_is_no_start_time() {
    for digits in 3..=16 {
        let callee = &"3035550100123456"[..digits];
        for further_cells in ["", ",,,192.0.2.1,true,", ",7,,192.0.2.1,true,,,,"] {
            let log = read(&format!(
                "a1,,inbound,2025550122,{callee},2026-03-02 10:00:00,2026-03-02 10:01:00,60{further_cells}\n"
            ));
            assert_eq!(summarize(&log).0, ["2026-03-02 10:00:00 Incoming 2025550122 Completed"]);
            assert_eq!(log.reading.ambiguity.is_some(), digits > 4, "{callee}");
        }
    }
}

#[test]
fn destination_called_inbound_is_no_direction() {
    let log = read(
        "Fax,2025550122,inbound,public,2026-03-02 10:00:00,2026-03-02 10:00:05,2026-03-02 10:01:00,\
         60,55,NORMAL_CLEARING,a1,,,PCMU,PCMU\n",
    );
    assert_eq!(summarize(&log).0, ["2026-03-02 10:00:00 Incoming 2025550122 Completed"]);
}

#[test]
fn leg_to_an_extension_does_not_leave_the_site() {
    let mut text = String::new();
    for (hour, from, to) in
        [(10, "201", "202"), (11, "2025550122", "201"), (12, "201", "2025550111")]
    {
        let rest = format!("{from},{to},2026-03-02 {hour}:00:00,2026-03-02 {hour}:01:00,60\n");
        write!(text, "b{hour},a{hour},outbound,{rest}a{hour},b{hour},inbound,{rest}").unwrap();
    }
    let log = read(&text);
    assert_eq!(counts(&log), [1, 1, 0]);
    assert_eq!(log.skipped_rows(), [("inside", 1), ("legs", 3)]);
}

#[test]
fn direction_of_fusionpbx_is_that_of_the_call() {
    for mark in ["xml_cdr_uuid", "domain_uuid"] {
        let header =
            format!("{mark},direction,caller_id_number,destination_number,start_stamp,billsec");
        // The numbers alone would make the caller the site.
        let rows: Vec<_> = (10..40)
            .map(|id| format!("{id},inbound,2025550122,3{id}5550100,2026-03-02 10:{id}:00,50\n"))
            .collect();
        let log = read(&format!("{header}\n{}", rows.concat()));
        assert_eq!((counts(&log), &log.reading.ambiguity), ([0, 30, 0], &None));
    }
}

#[test]
fn generated_sites_are_right_or_have_a_warning_that_their_numbers_end() {
    let layouts = [
        (String::new(), OPENCDRRATE),
        (format!("{OPENCDRRATE}\n"), OPENCDRRATE),
        (format!("{WITH_CONTEXT}\n"), WITH_CONTEXT),
        (format!("{WITHOUT_BILLSEC}\n"), WITHOUT_BILLSEC),
    ];
    let mut seed = 0;
    for (header, columns) in &layouts {
        for legs in [Legs::First, Legs::Both, Legs::Originated].repeat(quick_or_full(1, 3)) {
            seed += 1;
            let calls = random_calls(&mut ChaCha8Rng::seed_from_u64(seed), Facts::OnlyFaxes, 120);
            let received = calls.iter().filter(|call| call.is_incoming).count();
            let expected = [calls.len() - received, received, 0];
            let text = header.clone() + &rows(&calls, columns, legs);
            let context = format!("seed {seed}, {legs:?}:\n{text}");

            let log = read(&text);
            assert_eq!(log.formats, ["FreeSWITCH Master.csv"], "{context}");
            let is_warned = log.reading.ambiguity.is_some();
            assert!(counts(&log) == expected || is_warned, "{:?} {context}", counts(&log));

            let options = with_fax_numbers(calls.iter().map(|call| call.own));
            let log = read_with(&[text.as_bytes()], &options).unwrap();
            assert_eq!((counts(&log), &log.reading.ambiguity), (expected, &None), "{context}");
        }
    }
}
