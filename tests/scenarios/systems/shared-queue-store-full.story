     0.001 s  server14 can take a fax from queue (l).
     0.001 s  server15 can take a fax from queue (l).
     0.001 s  server16 can take a fax from queue (l).
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 passes job 1 on to queue (a).
    10.896 s  queue confirms to server14 that it has job 1 on disk (d).
    10.896 s  server14 accepts job 1.
    10.899 s  queue gives server14 job 1 to send (a).
    27.170 s  server14 starts sending job 1 to fax57 (k).
    44.313 s  Page 1 of job 1 is confirmed at server14.
    62.607 s  Page 2 of job 1 is confirmed at server14.
    62.607 s  Job 1 is delivered after 52.6 s.
    64.935 s  server14 tells queue that job 1 has been sent (m).
    64.939 s  server14 can take a fax from queue (l).
    64.939 s  queue acknowledges server14's message about job 1 (y).
    64.939 s  queue tells pc52 that job 1 has been sent (m).
    64.942 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    65.389 s  server14 passes job 2 on to queue (a).
    65.838 s  queue confirms to server14 that it has job 2 on disk (d).
    65.838 s  queue gives server15 job 2 to send (a).
    65.842 s  server14 accepts job 2.
    82.109 s  server15 starts sending job 2 to fax57 (k).
    99.252 s  Page 1 of job 2 is confirmed at server15.
   117.546 s  Page 2 of job 2 is confirmed at server15.
   117.546 s  Job 2 is delivered after 1 min 47 s.
   119.874 s  server15 tells queue that job 2 has been sent (m).
   119.878 s  server15 can take a fax from queue (l).
   119.878 s  queue acknowledges server15's message about job 2 (y).
   119.878 s  queue tells pc52 that job 2 has been sent (m).
