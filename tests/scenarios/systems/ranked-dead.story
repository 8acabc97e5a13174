    40.000 s  server15 goes down.
    50.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    50.447 s  server14 accepts job 1.
    50.448 s  The transfer of job 1 from server14 to server15 is interrupted.
    55.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    55.447 s  server14 accepts job 2.
    66.270 s  server14 starts sending job 1 to fax57 (k).
    83.413 s  Page 1 of job 1 is confirmed at server14.
   101.707 s  Page 2 of job 1 is confirmed at server14.
   101.707 s  Job 1 is delivered after 51.7 s.
   104.035 s  server14 tells pc52 that job 1 has been sent (m).
   117.803 s  server14 starts sending job 2 to fax57 (k).
   134.947 s  Page 1 of job 2 is confirmed at server14.
   153.241 s  Page 2 of job 2 is confirmed at server14.
   153.241 s  Job 2 is delivered after 1 min 38 s.
   155.569 s  server14 tells pc52 that job 2 has been sent (m).
   280.000 s  server15 is up again.
