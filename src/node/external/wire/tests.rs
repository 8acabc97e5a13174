use std::collections::BTreeSet;
use std::{env, fs};

use serde_json::{Value as Json, json};

use super::inputs::INPUT_TYPES;
use super::outputs::NodeOutput;
use super::replies::{Choice, InvariantResult, SituationResult, StepResult};
use super::*;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::node::external::SCHEMA;
use crate::protocol::{
    DiagnosisReason, DiagnosisResult, FreeCapacity, Input, Node, Output, Part, Parts,
};
use crate::tests::{repository, schema_settings};

/// Returns the schema of the types. Every line also has an `id`, which they leave to the process.
fn generate_schema() -> Json {
    let mut generator = schema_settings().into_generator();
    let lines = [
        generator.subschema_for::<Request<'_>>(),
        generator.subschema_for::<Declaration>(),
        generator.subschema_for::<StepResult>(),
        generator.subschema_for::<Choice>(),
        generator.subschema_for::<InvariantResult>(),
        generator.subschema_for::<SituationResult>(),
    ];
    let mut definitions = generator.take_definitions(true);
    let id = json!({ "description": "A reply has the id of its request.", "type": "integer" });
    for name in
        ["Request", "Declaration", "StepResult", "Choice", "InvariantResult", "SituationResult"]
    {
        definitions[name]["properties"]["id"] = id.clone();
        let required = &mut definitions[name]["required"];
        *required =
            required.as_array().into_iter().flatten().cloned().chain([json!("id")]).collect();
    }
    json!({
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": format!("A line between faxsim and a node, format version {VERSION}"),
        "anyOf": lines,
        "$defs": definitions,
    })
}

fn type_names(definition: &str) -> BTreeSet<String> {
    let schema = generate_schema();
    let variants = schema["$defs"][definition]["oneOf"].as_array().unwrap();
    variants
        .iter()
        .map(|it| it["properties"]["type"]["const"].as_str().unwrap().to_owned())
        .collect()
}

/// `FAXSIM_BLESS=1` rewrites the file.
#[test]
fn schema_matches_the_types() {
    let text = format!("{:#}\n", generate_schema());
    if env::var_os("FAXSIM_BLESS").is_some() && text != SCHEMA {
        return fs::write(repository().join("src/node/external/wire/schema.json"), text).unwrap();
    }
    assert!(text == SCHEMA, "schema.json is out of date; run this test with FAXSIM_BLESS=1");
}

#[test]
fn every_input_can_be_subscribed_to() {
    assert_eq!(type_names("Input"), INPUT_TYPES.map(str::to_owned).into());
}

#[test]
fn guide_lists_every_input_and_output() {
    let guide = include_str!("../../../../docs/node-format.md");
    for name in type_names("Input").into_iter().chain(type_names("Output")) {
        assert!(guide.contains(&format!("`{name}`")), "{name}");
    }
}

fn convert(output: Json) -> Output {
    let mut actions = Vec::new();
    serde_json::from_value::<NodeOutput>(output).unwrap().convert(false, &mut actions).unwrap();
    let Some(&Action::Output(output)) = actions.last() else { panic!("{actions:?}") };
    output
}

/// Returns the input that `output` of server 0 causes.
fn resulting_input(output: Json) -> Json {
    let input = match convert(output) {
        Output::Send { message, .. } => {
            Input::Received { from: Node::Server(ServerId(0)), message }
        }
        Output::Arm { timer, .. } | Output::Await(timer) => Input::Elapsed(timer),
        other => panic!("{other:?}"),
    };
    json!(NodeInput::from_input(input, false))
}

#[test]
fn messages_and_timers_come_back_as_they_were_given() {
    for body in
        [json!(null), json!(0.1), json!("x"), json!([u64::MAX, -1]), json!({ "a": { "b": [] } })]
    {
        for job in [json!(null), json!(7)] {
            let sent = json!({ "type": "send", "to": 1, "name": "n", "job": job, "body": body });
            let received =
                json!({ "type": "message", "from": 0, "name": "n", "job": job, "body": body });
            assert_eq!(resulting_input(sent), received);
            let timer =
                json!({ "type": "set-timer", "name": "n", "job": job, "body": body, "delay": 1 });
            assert_eq!(
                resulting_input(timer),
                json!({ "type": "timer", "name": "n", "job": job, "body": body })
            );
        }
    }
    for name in ["fax:dial", "fax:expiry"] {
        let fired = resulting_input(json!({ "type": "set-timer", "name": name, "job": 7 }));
        assert_eq!(fired, json!({ "type": "timer", "name": name, "job": 7, "body": null }));
    }
}

#[test]
fn transfers_come_back_as_they_were_given() {
    for (number, rendered) in [(json!(3), true), (json!(3), false), (json!(null), false)] {
        for purpose in ["work", "replica", "drain"] {
            let fax = json!({ "client": 2, "number": number, "priority": 5, "deferred": true, "expires": false });
            let sent = json!({
                "type": "transfer", "job": 7, "to": 1, "fax": fax, "rendered": rendered, "transfer": 9,
                "purpose": purpose,
            });
            let received = json!({
                "type": "fax-transferred", "job": 7, "from": 0, "fax": fax, "rendered": rendered,
                "transfer": 9, "purpose": purpose,
            });
            assert_eq!(resulting_input(sent), received);
        }
    }
}

#[test]
fn reservation_is_answered_with_its_peer_and_job() {
    let reserve =
        json!({ "type": "reserve", "job": 7, "peer": 2, "parts": ["disk", "line"], "bytes": 10 });
    let Output::Reserve { parts, subject, room } = convert(reserve) else { panic!() };
    assert_eq!((parts, room), (Parts::of(&[Part::Disk, Part::Line]), Bytes::new(10)));
    assert!(matches!(subject, DiagnosisReason::Peer { asker: ServerId(2), job: JobId(7), .. }));
    let findings =
        DiagnosisResult { unusable: parts, fits: true, free: FreeCapacity::default(), size: room };
    let input = json!(NodeInput::from_input(Input::Diagnosed { subject, findings }, false));
    assert_eq!(
        [&input["job"], &input["peer"], &input["unusable"]],
        [&json!(7), &json!(2), &json!(["disk", "line"])]
    );
}
