//! Tests of creating scenarios, and of how the commands treat their keys and limits.

mod caveats;
mod examples;
mod first_drafts;
mod growing_groups;
mod ignored_keys;
mod limits;
mod new;
mod next_steps;
mod older_words;
mod packet_loss;
mod page_images;
mod policies;
mod removed_setting;
mod scenario_notes;
mod send_windows;
mod targets;
mod v34;
