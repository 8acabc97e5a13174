    10.000 s  pc52 submits job 1 to server58, a fax for fax57 (a).
    10.224 s  server58 accepts job 1.
    11.000 s  pc52 submits job 2 to server58, a fax for fax57 (a).
    11.224 s  server58 accepts job 2.
    12.000 s  pc52 submits job 3 to server58, a fax for fax57 (a).
    12.224 s  server58 accepts job 3.
    13.000 s  pc52 submits job 4 to server58, a fax for fax57 (a).
    13.224 s  server58 accepts job 4.
    25.018 s  server58 starts sending job 1 to fax57 (k).
    42.162 s  Page 1 of job 1 is confirmed at server58.
    42.162 s  Job 1 is delivered after 32.2 s.
    44.490 s  server58 tells pc52 that job 1 has been sent (m).
    58.258 s  server58 starts sending job 4 to fax57 (k).
    75.402 s  Page 1 of job 4 is confirmed at server58.
    75.402 s  Job 4 is delivered after 1 min 02 s.
    77.730 s  server58 tells pc52 that job 4 has been sent (m).
    91.498 s  server58 starts sending job 2 to fax57 (k).
   108.642 s  Page 1 of job 2 is confirmed at server58.
   108.642 s  Job 2 is delivered after 1 min 38 s.
   110.970 s  server58 tells pc52 that job 2 has been sent (m).
   124.738 s  server58 starts sending job 3 to fax57 (k).
   141.881 s  Page 1 of job 3 is confirmed at server58.
   141.881 s  Job 3 is delivered after 2 min 10 s.
   144.209 s  server58 tells pc52 that job 3 has been sent (m).
