//! Policies of a scenario's own: by which expression a helper is picked. Knows how expressions stand in a
//! file, never what their facts are.

use serde_json::{Value as Json, json};

use super::kind::Kind;
use super::names::{Named, names_of};
use super::problem::{Place, Problem};
use super::reader::Reader;
use super::root::Scenario;
use super::section::section;
use super::set::Overrides;
use super::shape::{Shape, choice};
use super::tree::{Node, Table, Value, quoted};
use super::words::{hint, quoted_list};
use crate::protocol::{
    CustomPolicy, Expression, ExpressionError, OfferRanking, POLICY_VARIABLES, SelectionStrategy,
};
use crate::units::Span;

/// What decides between equally good offers, by name: whether that is chance.
const TIES: [(&str, bool); 2] = [("chance", true), ("first", false)];

section! {
    /// A custom selection strategy, used as in `hardened/NAME`.
    pub(super) struct PolicyKeys => OfferRanking, resolve {
        /// Custom load balancing: of the peers that offer to take a fax, selects the one for which
        /// this expression is highest. `faxsim facts` lists its variables.
        highest: Option<Expression> = ExpressionText, optional;
        /// Like `highest`, but selects the lowest value.
        lowest: Option<Expression> = ExpressionText, optional;
        /// How ties are broken: at random (`chance`) or by the earliest offer (`first`).
        ties: bool = choice(&TIES), default r#""chance""#;
    }
}

fn resolve(keys: PolicyKeys, table: &Table, reader: &Reader) -> Result<OfferRanking, Problem> {
    match keys {
        PolicyKeys { highest: Some(it), lowest: None, ties } => {
            Ok(OfferRanking::new(it, true, ties))
        }
        PolicyKeys { highest: None, lowest: Some(it), ties } => {
            Ok(OfferRanking::new(it, false, ties))
        }
        PolicyKeys { highest: Some(_), .. } => {
            let message = "`highest` and `lowest` are both set; keep only one";
            Err(reader.problem_of_keys(table, &["lowest"], message))
        }
        PolicyKeys { .. } => {
            let message = format!(
                "`highest` or `lowest` is missing; add one with {}",
                ExpressionText.wanted()
            );
            Err(reader.problem(&table.place, message))
        }
    }
}

/// The keys of a policy, for the head of a log.
pub(super) fn written(policy: CustomPolicy) -> Vec<String> {
    let (name, order) = (policy.name(), policy.order());
    let best = if order.is_highest { "highest" } else { "lowest" };
    let expression = quoted(&order.expression.to_string());
    let mut lines = vec![format!("policies.{name}.{best} = {expression}")];
    if !order.by_chance {
        lines.push(format!("policies.{name}.ties = \"first\""));
    }
    lines
}

/// The way of picking a helper that one of these policies is, where a call costs so much at each server.
pub(super) fn choose(
    policies: &[Named<OfferRanking>],
    name: &str,
    call_costs: impl IntoIterator<Item = Span>,
) -> Option<SelectionStrategy> {
    let order = &policies.iter().find(|policy| policy.name == name)?.spec;
    let mut call_costs: Vec<_> = call_costs.into_iter().collect();
    // Who is not in the list has none, so that one that says nothing is empty.
    call_costs.truncate(call_costs.iter().rposition(|&it| it > Span::ZERO).map_or(0, |it| it + 1));
    Some(SelectionStrategy::Policy(CustomPolicy::new(name, order, call_costs)))
}

/// Adds a table for each policy that only options define. One with nearly the name of a policy in the file is
/// taken for a slip, and not added.
pub(super) fn add_those_set(root: &mut Table, overrides: &Overrides) {
    let key = Kind::Policy.key();
    let in_file: Vec<_> =
        names_of(root, Kind::Policy).into_iter().map(|(name, _)| name.to_owned()).collect();
    for (number, option) in overrides.set.iter().enumerate() {
        let path = option.split('=').next().unwrap_or_default().trim();
        let mut path = path.split('.');
        if path.next() != Some(key) {
            continue;
        }
        if let (Some(name), Some(_)) = (path.next(), path.next())
            && hint(name, &in_file, String::new).is_empty()
            && let Some(policies) = root.table_mut(key, &Place::Set(number))
        {
            policies.table_mut(name, &Place::Set(number));
        }
    }
}

/// The shape of an expression.
struct ExpressionText;

impl Shape for ExpressionText {
    type Output = Expression;

    fn schema(&self) -> Json {
        json!({ "type": "string" })
    }

    fn wanted(&self) -> String {
        "an expression such as \"idle_lines * 1000 / lines\"".to_owned()
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<Expression, Problem> {
        let Value::Text(text) = &node.value else {
            return Err(reader.wrong_kind(node, &self.wanted()));
        };
        let number = |name: &str| POLICY_VARIABLES.iter().position(|fact| fact.name == name);
        Expression::parse(text, &number).map_err(|mistake| {
            let (octets, message) = match mistake {
                ExpressionError::Syntax(octets, message) => (octets, message),
                ExpressionError::UnknownVariable(octets) => {
                    // Keys have hyphens, and in an expression these are minus signs.
                    let rest = &text[octets.start..];
                    let end = rest.find(|c: char| !c.is_alphanumeric() && !"_-".contains(c));
                    let long = &rest[..end.unwrap_or(rest.len())];
                    let name = if number(&long.replace('-', "_")).is_some() {
                        long
                    } else {
                        &text[octets.clone()]
                    };
                    let known = POLICY_VARIABLES.map(|fact| fact.name);
                    let all = || format!("`faxsim facts` lists {}", quoted_list(&known));
                    let hint = hint(&name.replace('-', "_"), &known, all);
                    let message = format!("unknown fact `{name}`; {hint}");
                    (octets.start..octets.start + name.len(), message)
                }
            };
            reader.problem_in_text(node, text, octets, message)
        })
    }
}

impl Scenario {
    /// The way of picking a helper that a policy of this name is.
    pub(super) fn policy(&self, name: &str) -> Option<SelectionStrategy> {
        choose(&self.policies, name, self.servers.iter().map(|server| server.call_cost))
    }
}
