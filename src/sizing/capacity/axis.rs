//! A key that a search varies, with its values from the least to the most capable.

use super::resource::SizedResource;
use crate::scenario::{Axis, LoadedScenario, unquote};

/// The default range ends at this multiple of the present size, scaled by any growth in load.
const MAX_SIZE_FACTOR: u32 = 4;
/// The default range extends at least this far beyond the present size.
const MIN_FURTHER_SIZES: u32 = 8;
/// The default range never goes beyond this many lines or channels, unless the present size does.
const MAX_SIZE: u32 = 10_000;

#[derive(Clone, Debug)]
pub(crate) struct SearchAxis {
    /// The key as the user wrote it, or else "lines" or "channels".
    pub(crate) path: String,
    pub(crate) values: Vec<String>,
    /// For the default axis, the key of each table with the size below which it does not go.
    tables: Vec<(String, u32)>,
}

impl SearchAxis {
    pub(crate) fn chosen(Axis { path, values }: Axis) -> Self {
        Self { path, values, tables: Vec::new() }
    }

    /// Returns all sizes of `resource` that are worth trying for `growth` times the load of `site`. Servers that
    /// differ have no such axis.
    pub(crate) fn of_resource(
        site: &LoadedScenario,
        resource: &SizedResource,
        growth: f64,
    ) -> Option<Self> {
        let scenario = &site.scenario;
        let mut tables = Vec::new();
        match resource {
            SizedResource::UnequalLines => return None,
            SizedResource::Lines(servers) => {
                let names: Vec<_> =
                    servers.iter().map(|&server| scenario.servers[server].name.clone()).collect();
                for table in site.tables_for("servers", &names) {
                    tables.push((format!("servers.{table}.lines"), 0));
                }
            }
            SizedResource::Channels(trunk) => {
                tables.push((format!("trunks.{}.channels", scenario.trunks[*trunk].name), 0));
            }
            SizedResource::Trunks(trunks) => {
                for trunk in trunks {
                    tables.push((format!("trunks.{}.channels", trunk.name), trunk.floor));
                }
            }
        }
        let mut axis = Self { path: resource.noun().to_owned(), values: Vec::new(), tables };
        let present = resource.capacity(scenario);
        // A fault can need a number of lines to exist.
        let is_valid = |size: &u32| site.with_overrides(&axis.options(&size.to_string())).is_ok();
        let least = (resource.min_capacity(scenario)..present).find(is_valid).unwrap_or(present);
        let most = present.saturating_mul(MAX_SIZE_FACTOR).saturating_mul(growth.ceil() as u32);
        let most = most.max(present + MIN_FURTHER_SIZES).min(MAX_SIZE.max(present));
        axis.values = (least..=most).map(|size| size.to_string()).collect();
        Some(axis)
    }

    pub(crate) const fn is_chosen(&self) -> bool {
        self.tables.is_empty()
    }

    /// Returns the `--set` options that give the key this `value`.
    pub(crate) fn options(&self, value: &str) -> Vec<String> {
        if self.is_chosen() {
            return vec![format!("{}={value}", self.path)];
        }
        let size: u32 = value.parse().expect("the default axis has numbers");
        self.tables.iter().map(|(path, floor)| format!("{path}={}", size.max(*floor))).collect()
    }

    /// Returns the value at `index`, without any quotes.
    pub(crate) fn value(&self, index: usize) -> String {
        unquote(&self.values[index]).to_owned()
    }

    /// Returns the values that are whole numbers.
    pub(crate) fn sizes(&self) -> Vec<u32> {
        self.values.iter().filter_map(|value| unquote(value).parse().ok()).collect()
    }
}
