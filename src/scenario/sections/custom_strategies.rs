//! The `[policies]` section: user-defined selection strategies. When several peers offer to take
//! over a fax, a strategy picks one by evaluating an expression for each offer. User-facing text
//! calls the variables of an expression "facts".

use serde_json::{Value as Json, json};

use super::root::Scenario;
use crate::base::units::Span;
use crate::protocol::{
    CustomPolicy, Expression, ExpressionError, OfferLimits, OfferRanking, POLICY_VARIABLES,
    SelectionStrategy,
};
use crate::scenario::syntax::entity_tables::named_tables;
use crate::scenario::syntax::error::{ScenarioError, SourceLocation};
use crate::scenario::syntax::hints::{hint, quoted_list};
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::{Named, declared_names};
use crate::scenario::syntax::overrides::Overrides;
use crate::scenario::syntax::parsers::{ValueParser, choice};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::{Node, Table, Value, quote_string};

/// The values of the `ties` key, each with whether it breaks ties at random.
const TIE_BREAKERS: [(&str, bool); 2] = [("chance", true), ("first", false)];

section! {
    /// A custom selection strategy, used as in `hardened/NAME`.
    pub(in crate::scenario) struct PolicyKeys => OfferRanking, resolve_strategy {
        /// Custom load balancing: of the peers that offer to take a fax, selects the one for which
        /// this expression is highest. `faxsim facts` lists its variables.
        highest: Option<Expression> = ExpressionParser, optional;
        /// Like `highest`, but selects the lowest value.
        lowest: Option<Expression> = ExpressionParser, optional;
        /// How ties are broken: at random (`chance`) or by the earliest offer (`first`).
        ties: bool = choice(&TIE_BREAKERS), default r#""chance""#;
    }
}

fn resolve_strategy(
    keys: PolicyKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<OfferRanking, ScenarioError> {
    match keys {
        PolicyKeys { highest: Some(expression), lowest: None, ties } => {
            Ok(OfferRanking::new(expression, true, ties))
        }
        PolicyKeys { highest: None, lowest: Some(expression), ties } => {
            Ok(OfferRanking::new(expression, false, ties))
        }
        PolicyKeys { highest: Some(_), .. } => {
            let message = "`highest` and `lowest` are both set; keep only one";
            Err(reader.error_at_keys(table, &["lowest"], message))
        }
        PolicyKeys { .. } => {
            let message = format!(
                "`highest` or `lowest` is missing; add one with {}",
                ExpressionParser.expected()
            );
            Err(reader.error_at(&table.location, message))
        }
    }
}

/// Formats a strategy as TOML lines for the header of an action log (a replayable list of steps).
pub(in crate::scenario) fn to_toml_lines(strategy: CustomPolicy) -> Vec<String> {
    let name = strategy.name();
    let ranking = strategy.order();
    let key = if ranking.is_highest { "highest" } else { "lowest" };
    let expression = quote_string(&ranking.expression.to_string());
    let mut lines = vec![format!("policies.{name}.{key} = {expression}")];
    if !ranking.by_chance {
        lines.push(format!("policies.{name}.ties = \"first\""));
    }
    lines
}

/// Returns the strategy called `name` in `policies`. `call_costs` holds, for each server, the cost
/// of making a call from there. A cost is expressed as the time that a fax should rather wait than
/// be sent from that server.
pub(in crate::scenario) fn find_strategy(
    policies: &[Named<OfferRanking>],
    name: &str,
    call_costs: impl IntoIterator<Item = Span>,
) -> Option<SelectionStrategy> {
    let ranking = &policies.iter().find(|policy| policy.name == name)?.spec;
    let mut call_costs: Vec<_> = call_costs.into_iter().collect();
    // A server without an entry has zero cost, so trailing zeros can be dropped.
    call_costs.truncate(call_costs.iter().rposition(|&it| it > Span::ZERO).map_or(0, |it| it + 1));
    Some(SelectionStrategy::Policy(CustomPolicy::new(name, ranking, call_costs)))
}

/// Adds an empty table for each strategy that is defined only by `--set` options, so that the
/// options have a table to write to. A name that resembles one in the file is treated as a typo and
/// not added.
pub(in crate::scenario) fn add_tables_for_overrides(root: &mut Table, overrides: &Overrides) {
    let key = EntityKind::Policy.key();
    let in_file: Vec<_> = declared_names(root, EntityKind::Policy)
        .into_iter()
        .map(|(name, _)| name.to_owned())
        .collect();
    for (index, option) in overrides.set.iter().enumerate() {
        let path = option.split('=').next().unwrap_or_default().trim();
        let mut path = path.split('.');
        if path.next() != Some(key) {
            continue;
        }
        // With an empty fallback, `hint` returns an empty string unless `name` equals or resembles
        // a name in the file.
        if let (Some(name), Some(_)) = (path.next(), path.next())
            && hint(name, &in_file, String::new).is_empty()
            && let Some(policies) = root.table_or_insert(key, &SourceLocation::SetOption(index))
        {
            policies.table_or_insert(name, &SourceLocation::SetOption(index));
        }
    }
}

/// Returns a warning for each strategy with a division whose quotient is only ever 0 or 1.
pub(in crate::scenario) fn truncation_warnings(
    scenario: &Scenario,
    reader: &ScenarioReader,
) -> Vec<ScenarioError> {
    const MESSAGE: &str = "division rounds down to a whole number, so a quotient here is only \
        ever 0 or 1; multiply first, as in `idle_lines * 1000 / lines`";
    let mut warnings = Vec::new();
    for (name, table) in named_tables(reader.root, EntityKind::Policy) {
        if let Some(SelectionStrategy::Policy(strategy)) = scenario.custom_strategy(name)
            && offer_limits(scenario).is_some_and(|limits| strategy.truncates_a_fraction(limits))
        {
            warnings.push(reader.error_at_keys(table, &["highest", "lowest"], MESSAGE));
        }
    }
    warnings
}

/// Returns `None` if there are no servers.
fn offer_limits(scenario: &Scenario) -> Option<OfferLimits> {
    let servers = &scenario.servers;
    let disk = servers.iter().map(|server| server.disk);
    Some(OfferLimits {
        servers: servers.len() as u32,
        most_lines: servers.iter().map(|server| server.lines).max()?,
        disk: [disk.clone().min()?, disk.max()?],
        dearest: (0..servers.len()).max_by_key(|&index| servers[index].call_cost)?.into(),
    })
}

/// Parses the scoring expression of a strategy.
struct ExpressionParser;

impl ValueParser for ExpressionParser {
    type Output = Expression;

    fn schema(&self) -> Json {
        json!({ "type": "string" })
    }

    fn expected(&self) -> String {
        "an expression such as \"idle_lines * 1000 / lines\"".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Expression, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let variable_index =
            |name: &str| POLICY_VARIABLES.iter().position(|variable| variable.name == name);
        Expression::parse(text, &variable_index).map_err(|error| {
            let (range, message) = match error {
                ExpressionError::Syntax(range, message) => (range, message),
                ExpressionError::UnknownVariable(range) => {
                    // Users may write a variable with hyphens, like a scenario key, but hyphens
                    // parse as minus signs. Report the whole hyphenated name in that case.
                    let rest = &text[range.start..];
                    let end = rest.find(|c: char| !c.is_alphanumeric() && !"_-".contains(c));
                    let hyphenated = &rest[..end.unwrap_or(rest.len())];
                    let name = if variable_index(&hyphenated.replace('-', "_")).is_some() {
                        hyphenated
                    } else {
                        &text[range.clone()]
                    };
                    let known = POLICY_VARIABLES.map(|variable| variable.name);
                    let list_variables = || format!("`faxsim facts` lists {}", quoted_list(&known));
                    let hint = hint(&name.replace('-', "_"), &known, list_variables);
                    let message = format!("unknown fact `{name}`; {hint}");
                    (range.start..range.start + name.len(), message)
                }
            };
            reader.error_in_string(node, text, range, message)
        })
    }
}

impl Scenario {
    /// Returns the user-defined selection strategy called `name`.
    pub(super) fn custom_strategy(&self, name: &str) -> Option<SelectionStrategy> {
        find_strategy(&self.policies, name, self.servers.iter().map(|server| server.call_cost))
    }
}
