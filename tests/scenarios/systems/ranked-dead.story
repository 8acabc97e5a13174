    40.000 s  server15 goes down.
    50.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    50.447 s  server14 accepts job 1.
    50.448 s  The transfer of job 1 from server14 to server15 is interrupted.
    55.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    55.447 s  server14 accepts job 2.
    55.448 s  server14 hands job 2 over to server16 via the LAN (a).
    66.269 s  server14 starts sending job 1 to fax57 (k).
    71.718 s  server16 starts sending job 2 to fax57 (k).
    83.412 s  Page 1 of job 1 is confirmed at server14.
    88.862 s  Page 1 of job 2 is confirmed at server16.
   101.706 s  Page 2 of job 1 is confirmed at server14.
   101.706 s  Job 1 is delivered after 51.7 s.
   104.034 s  server14 tells pc52 that job 1 has been sent (m).
   107.156 s  Page 2 of job 2 is confirmed at server16.
   107.156 s  Job 2 is delivered after 52.2 s.
   109.484 s  server16 tells server14 that job 2 has been sent (m).
   109.487 s  server14 tells pc52 that job 2 has been sent (m).
   280.000 s  server15 is up again.
