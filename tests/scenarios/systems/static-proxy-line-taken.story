    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.446 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    10.447 s  server14 accepts job 1.
    10.893 s  server14 accepts job 2.
    14.555 s  server14 hands job 2 over to server15 via the LAN (k).
    26.269 s  server14 starts sending job 1 to fax57 (k).
    28.356 s  server15 starts sending job 2 to fax57 (k).
    43.412 s  Page 1 of job 1 is confirmed at server14.
    45.500 s  Page 1 of job 2 is confirmed at server15.
    61.706 s  Page 2 of job 1 is confirmed at server14.
    61.706 s  Job 1 is delivered after 51.7 s.
    63.794 s  Page 2 of job 2 is confirmed at server15.
    63.794 s  Job 2 is delivered after 53.7 s.
    64.034 s  server14 tells pc52 that job 1 has been sent (m).
    66.122 s  server15 tells server14 that job 2 has been sent (m).
    66.123 s  server14 tells pc52 that job 2 has been sent (m).
