//! Writes the calls of a run as a HylaFAX activity log, for scripts such as `xferfaxstats`. Each
//! row has the 19 tab-separated fields of the manual page xferfaxlog(5F). Fields for which the
//! simulation has no value are written as `""`.

use std::fmt;
use std::io::{Result, Write};

use crate::base::units::{Date, NANOS_PER_SECOND, Span};

/// A call between a server and a facsimile (a remote fax machine).
#[derive(Clone, Copy, Debug)]
pub(crate) struct CallRecord<'a> {
    /// The start of the call.
    pub date: Date,
    /// Whether the server sent the document rather than received it.
    pub sent: bool,
    /// The name of the server.
    pub server: &'a str,
    /// The server's line, numbered from 1.
    pub line: u32,
    /// The number of the job (the fax that the call carries).
    pub job: u32,
    /// The client that submitted an outgoing document, or to which an incoming one is
    /// addressed.
    pub client: &'a str,
    /// The facsimile that was dialled, or that called.
    pub facsimile: &'a str,
    /// The negotiated session parameters in HylaFAX's encoding, or 0 if none were negotiated.
    pub(crate) params: u32,
    /// The number of pages transferred successfully.
    pub pages: u32,
    /// The total duration of the call.
    pub(crate) job_time: Span,
    /// The part of `job_time` during which the call was connected.
    pub(crate) connection_time: Span,
    /// The reason for failure; empty on success.
    pub reason: &'a str,
    /// The bytes of the T.30 DCS frame; empty if none was sent.
    pub(crate) dcs: &'a str,
}

/// Writes the log row by row.
#[derive(Debug)]
pub(crate) struct LogWriter<W: Write> {
    out: W,
    /// The number of rows written.
    row_count: u32,
}

impl<W: Write> LogWriter<W> {
    /// Creates a writer for an empty log.
    pub(crate) const fn new(out: W) -> Self {
        Self { out, row_count: 0 }
    }

    /// Writes one row, and returns its communication ID. `open_call` is the ID of an earlier row
    /// whose call this one continues.
    pub(crate) fn write_in_call(
        &mut self,
        call: &CallRecord<'_>,
        open_call: Option<u32>,
    ) -> Result<u32> {
        let &CallRecord { date, sent, server, line, job, client, facsimile, params, pages, .. } =
            call;
        let &CallRecord { job_time, connection_time, reason, dcs, .. } = call;
        self.row_count += 1;
        // The number of a call's first row serves as HylaFAX's communication ID.
        let id = open_call.unwrap_or(self.row_count);
        write!(self.out, "{date}\t{}\t{id:09}\t", if sent { "SEND" } else { "RECV" })?;
        write!(self.out, "{server}.line{line}\t")?;
        // The next four fields are the job ID, job tag, sender and dialled number. A received fax
        // has its file name, no tag, the user `fax` and the local number instead.
        if sent {
            write!(self.out, "{job}\t\"\"\t{client}\t\"{facsimile}\"")?;
        } else {
            write!(self.out, "fax{job:09}.tif\t\"\"\tfax\t\"{client}\"")?;
        }
        let job_time = format_duration(job_time);
        let connection_time = format_duration(connection_time);
        // An empty DCS means that no session was negotiated, so the facsimile's station ID is
        // unknown.
        let station_id = if dcs.is_empty() { "" } else { facsimile };
        write!(self.out, "\t\"{station_id}\"\t{params}\t{pages}\t{job_time}\t{connection_time}")?;
        let owner = if sent { client } else { "" };
        writeln!(self.out, "\t\"{reason}\"\t\"\"\t\"\"\t\"\"\t\"{owner}\"\t\"{dcs}\"")?;
        Ok(id)
    }

    /// Flushes the output.
    pub(crate) fn finish(mut self) -> Result<()> {
        self.out.flush()
    }
}

/// Formats `span` as `H:MM:SS`, dropping fractions of a second, as HylaFAX does
/// (`util/FmtTime.c++`).
fn format_duration(span: Span) -> impl fmt::Display {
    let seconds = span.as_nanos() / NANOS_PER_SECOND;
    fmt::from_fn(move |f| {
        write!(f, "{}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_have_the_fields_of_the_manual_page() {
        let sent = CallRecord {
            date: Date::MONDAY + Span::from_secs(8 * 3_600 + 59),
            sent: true,
            server: "server14",
            line: 2,
            job: 7,
            client: "pc52",
            facsimile: "fax57",
            params: 2_211_880,
            pages: 3,
            job_time: Span::from_millis(61_900),
            connection_time: Span::from_secs(3_600),
            reason: "",
            dcs: "00 46 0F 22",
        };
        let busy =
            CallRecord { params: 0, pages: 0, reason: "Busy signal detected", dcs: "", ..sent };
        let received = CallRecord { sent: false, job: 8, ..sent };
        let mut out = Vec::new();
        let mut writer = LogWriter::new(&mut out);
        for call in [&sent, &busy, &received] {
            writer.write_in_call(call, None).unwrap();
        }
        writer.finish().unwrap();
        assert_eq!(
            String::from_utf8(out).unwrap(),
            "01/01/01 08:00\tSEND\t000000001\tserver14.line2\t7\t\"\"\tpc52\t\"fax57\"\t\"fax57\"\t\
             2211880\t3\t0:01:01\t1:00:00\t\"\"\t\"\"\t\"\"\t\"\"\t\"pc52\"\t\"00 46 0F 22\"\n\
             01/01/01 08:00\tSEND\t000000002\tserver14.line2\t7\t\"\"\tpc52\t\"fax57\"\t\"\"\t\
             0\t0\t0:01:01\t1:00:00\t\"Busy signal detected\"\t\"\"\t\"\"\t\"\"\t\"pc52\"\t\"\"\n\
             01/01/01 08:00\tRECV\t000000003\tserver14.line2\tfax000000008.tif\t\"\"\tfax\t\"pc52\"\t\
             \"fax57\"\t2211880\t3\t0:01:01\t1:00:00\t\"\"\t\"\"\t\"\"\t\"\"\t\"\"\t\"00 46 0F 22\"\n"
        );
    }
}
