//! Writes a scenario that replays a log on the servers of the model that is fitted to it.

use toml::Table;

use super::SiteLog;
use super::model::clients_name;
use crate::scenario::ScenarioWriter;

impl SiteLog {
    /// Returns the text of the scenario. `log_keys` are the keys of its traffic: the files of the log
    /// and the options for reading them.
    pub(crate) fn replay_scenario(&self, log_keys: Table) -> String {
        let mut writer = ScenarioWriter::default();
        writer.comment("A fax site with exactly the faxes of its call log. The run covers the time of the log.");
        writer.key("title", "Site that replays its call records");
        let names = self.replay_server_names();
        self.write_equipment(&names, self.replay_limits().as_ref(), &mut writer);
        writer.table(&["facsimiles", "others"]).key_with_note(
            "lines",
            1_000,
            "all remote fax machines, as one group",
        );
        if self.log.calls.iter().any(|call| call.duration.is_some()) {
            writer.comment(
                "A log does not say what is on the pages, which matters for disks and LANs. \
                 With one kind of page, a replay needs only one run.",
            );
            writer
                .table(&["documents", "letter"])
                .key_with_note("pages", vec!["itu5"], "assumed: text with figures")
                .key_with_note("count", 2, "assumed where the log has no page count");
        }
        writer.array_table("traffic");
        for (key, value) in log_keys {
            writer.key(&key, value);
        }
        writer.key("clients", names.iter().map(|name| clients_name(name)).collect::<Vec<_>>());
        writer.key("facsimiles", vec!["others"]);
        writer.finish()
    }

    /// Returns the names of the servers in that scenario. A replay finds several by their names.
    pub(crate) fn replay_server_names(&self) -> Vec<String> {
        self.server_names(self.servers.names.len() > 1)
    }
}
