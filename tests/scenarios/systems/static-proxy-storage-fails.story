     0.000 s  Line 1 of server14 is unavailable.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 accepts job 1.
    10.448 s  server14 hands job 1 over to server16 via the LAN (a).
    12.000 s  The disk of server14 fails, and its contents are lost.
    12.000 s  The transfer of job 1 from server14 to server16 is interrupted.
    12.000 s  server14 tells pc52 that job 1 has not been sent: it was lost in a disk failure (m).
    12.001 s  Job 1 fails after 2.0 s.
    22.000 s  The disk of server14 works again.
