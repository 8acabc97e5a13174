    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 accepts job 1.
    11.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    11.447 s  server14 accepts job 2.
    26.268 s  server14 starts sending job 1 to fax57 (k).
    27.268 s  server15 starts sending job 2 to fax57 (k).
    43.411 s  Page 1 of job 1 is confirmed at server14.
    44.411 s  Page 1 of job 2 is confirmed at server15.
    61.705 s  Page 2 of job 1 is confirmed at server14.
    61.705 s  Job 1 is delivered after 51.7 s.
    62.705 s  Page 2 of job 2 is confirmed at server15.
    62.705 s  Job 2 is delivered after 51.7 s.
    64.033 s  server14 tells pc52 that job 1 has been sent (m).
    65.033 s  server14 tells pc52 that job 2 has been sent (m).
