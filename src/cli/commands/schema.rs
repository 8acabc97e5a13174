//! `faxsim schema`: prints the JSON Schema of scenario files, of a command's output, or of the lines of a node.

use clap::Args;
use serde_json::Value as Json;

use crate::cli::exit::Failure;
use crate::cli::help_footer;
use crate::cli::output::screen;
use crate::node::external;
use crate::scenario;

const EXAMPLES: &str = "  faxsim schema > faxsim.schema.json
  faxsim schema compare
  faxsim schema --node-format";

const COMMANDS: [&str; 6] = ["run", "compare", "plan", "failover", "check", "fuzz"];

/// The schema of each of the [`COMMANDS`], by its name. A test generates it from the types of the output.
const OUTPUT_SCHEMAS: &str = include_str!("output_schemas.json");

/// Print the JSON Schema of scenario files, or of the output of --json
///
/// For editors, save it as faxsim.schema.json, and start a scenario with the line `#:schema faxsim.schema.json`.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Schema {
    /// Describe the JSON output of this command instead
    #[arg(value_parser = COMMANDS, conflicts_with = "node_format")]
    command: Option<String>,
    /// Print the schema of the lines that faxsim exchanges with the program of --node instead
    #[arg(long)]
    node_format: bool,
}

impl Schema {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        if self.node_format {
            return screen::print(external::SCHEMA);
        }
        let schema = self.command.as_deref().map_or_else(scenario::schema, output_schema);
        screen::print(&format!("{schema:#}\n"))
    }
}

fn output_schema(command: &str) -> Json {
    let mut schemas: Json = serde_json::from_str(OUTPUT_SCHEMAS).expect("the file is generated");
    schemas[command].take()
}

#[cfg(test)]
mod tests {
    use std::{env, fs};

    use schemars::JsonSchema;
    use serde_json::json;

    use super::*;
    use crate::report::json::checks::{CheckJson, FuzzJson};
    use crate::report::json::run::RunJson;
    use crate::report::json::study::StudyJson;
    use crate::sizing::report::json::failover::FailoverJson;
    use crate::sizing::report::json::plan::PlanJson;
    use crate::tests::{repository, schema_settings};

    fn generate<T: JsonSchema>() -> Json {
        let generator = schema_settings().for_serialize().into_generator();
        let mut schema = generator.into_root_schema_for::<T>().to_value();
        schema.as_object_mut().unwrap().shift_remove("title");
        schema["properties"]["command"] = json!({ "description": "Only in summary.json: the command that wrote it.", "type": "string" });
        // The names of the Rust types end in this word.
        serde_json::from_str(&schema.to_string().replace("Json\"", "\"")).unwrap()
    }

    #[test]
    fn output_schemas_match_the_types() {
        let schemas = [
            generate::<RunJson>(),
            generate::<StudyJson<'_>>(),
            generate::<PlanJson<'_>>(),
            generate::<FailoverJson<'_>>(),
            generate::<CheckJson>(),
            generate::<FuzzJson>(),
        ];
        let text = format!("{:#}\n", COMMANDS.into_iter().zip(schemas).collect::<Json>());
        if env::var_os("FAXSIM_BLESS").is_some() && text != OUTPUT_SCHEMAS {
            return fs::write(repository().join("src/cli/commands/output_schemas.json"), text)
                .unwrap();
        }
        assert!(
            text == OUTPUT_SCHEMAS,
            "output_schemas.json is out of date; run this test with FAXSIM_BLESS=1"
        );
    }
}
