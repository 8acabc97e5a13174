     0.001 s  server58 can take a fax from queue (l).
    10.000 s  pc52 submits job 1 to server58, a fax for fax57 (a).
    10.224 s  server58 passes job 1 on to queue (a).
    10.448 s  queue confirms to server58 that it has job 1 on disk (d).
    10.448 s  server58 accepts job 1.
    10.448 s  queue gives server58 job 1 to send (a).
    11.000 s  pc52 submits job 2 to server58, a fax for fax57 (a).
    11.224 s  server58 passes job 2 on to queue (a).
    11.448 s  queue confirms to server58 that it has job 2 on disk (d).
    11.449 s  server58 accepts job 2.
    12.000 s  pc52 submits job 3 to server58, a fax for fax57 (a).
    12.224 s  server58 passes job 3 on to queue (a).
    12.448 s  queue confirms to server58 that it has job 3 on disk (d).
    12.449 s  server58 accepts job 3.
    13.000 s  pc52 submits job 4 to server58, a fax for fax57 (a).
    13.224 s  server58 passes job 4 on to queue (a).
    13.448 s  queue confirms to server58 that it has job 4 on disk (d).
    13.449 s  server58 accepts job 4.
    25.466 s  server58 starts sending job 1 to fax57 (k).
    42.610 s  Page 1 of job 1 is confirmed at server58.
    42.610 s  Job 1 is delivered after 32.6 s.
    44.938 s  server58 tells queue that job 1 has been sent (m).
    44.939 s  server58 can take a fax from queue (l).
    44.939 s  queue acknowledges server58's message about job 1 (y).
    44.939 s  queue tells pc52 that job 1 has been sent (m).
    44.940 s  queue gives server58 job 4 to send (a).
    59.959 s  server58 starts sending job 4 to fax57 (k).
    77.103 s  Page 1 of job 4 is confirmed at server58.
    77.103 s  Job 4 is delivered after 1 min 04 s.
    79.431 s  server58 tells queue that job 4 has been sent (m).
    79.432 s  server58 can take a fax from queue (l).
    79.432 s  queue acknowledges server58's message about job 4 (y).
    79.432 s  queue tells pc52 that job 4 has been sent (m).
    79.433 s  queue gives server58 job 2 to send (a).
    94.451 s  server58 starts sending job 2 to fax57 (k).
   111.595 s  Page 1 of job 2 is confirmed at server58.
   111.595 s  Job 2 is delivered after 1 min 41 s.
   113.923 s  server58 tells queue that job 2 has been sent (m).
   113.924 s  server58 can take a fax from queue (l).
   113.924 s  queue acknowledges server58's message about job 2 (y).
   113.924 s  queue tells pc52 that job 2 has been sent (m).
   113.925 s  queue gives server58 job 3 to send (a).
   128.944 s  server58 starts sending job 3 to fax57 (k).
   146.088 s  Page 1 of job 3 is confirmed at server58.
   146.088 s  Job 3 is delivered after 2 min 14 s.
   148.416 s  server58 tells queue that job 3 has been sent (m).
   148.417 s  server58 can take a fax from queue (l).
   148.417 s  queue acknowledges server58's message about job 3 (y).
   148.417 s  queue tells pc52 that job 3 has been sent (m).
