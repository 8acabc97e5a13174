     0.000 s  Line 1 of server14 is unavailable.
     0.000 s  Line 1 of server15 is unavailable.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 accepts job 1.
    10.448 s  server14 hands job 1 over to server15 via the LAN (a).
    12.948 s  server15 tells server14 that job 1 has not been sent: no line was idle, and the queue was full (m).
    12.949 s  server14 hands job 1 over to server16 via the LAN (a).
    29.219 s  server16 starts sending job 1 to fax57 (k).
    46.363 s  Page 1 of job 1 is confirmed at server16.
    64.657 s  Page 2 of job 1 is confirmed at server16.
    64.657 s  Job 1 is delivered after 54.7 s.
    66.985 s  server16 tells server14 that job 1 has been sent (m).
    66.988 s  server14 tells pc52 that job 1 has been sent (m).
