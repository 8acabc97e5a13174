    35.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    35.447 s  server14 accepts job 1.
    35.448 s  server14 hands job 1 over to server15 via the LAN (a).
    38.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    38.447 s  server14 accepts job 2.
    51.716 s  server15 starts sending job 1 to fax57 (k).
    54.269 s  server14 starts sending job 2 to fax57 (k).
    65.000 s  pc52 submits job 3 to server14, a fax for fax57 (a).
    65.447 s  server14 accepts job 3.
    65.448 s  server14 hands job 3 over to server15 via the LAN (a).
    68.860 s  Page 1 of job 1 is confirmed at server15.
    71.412 s  Page 1 of job 2 is confirmed at server14.
    87.154 s  Page 2 of job 1 is confirmed at server15.
    87.154 s  Job 1 is delivered after 52.2 s.
    89.482 s  server15 tells server14 that job 1 has been sent (m).
    89.483 s  server14 tells pc52 that job 1 has been sent (m).
    89.706 s  Page 2 of job 2 is confirmed at server14.
    89.706 s  Job 2 is delivered after 51.7 s.
    92.034 s  server14 tells pc52 that job 2 has been sent (m).
   103.250 s  server15 starts sending job 3 to fax57 (k).
   120.393 s  Page 1 of job 3 is confirmed at server15.
   138.687 s  Page 2 of job 3 is confirmed at server15.
   138.687 s  Job 3 is delivered after 1 min 14 s.
   141.015 s  server15 tells server14 that job 3 has been sent (m).
   141.016 s  server14 tells pc52 that job 3 has been sent (m).
